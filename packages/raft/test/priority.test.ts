import { expect, it } from "vitest";
import { nodeId } from "../src/index.ts";
import { Cluster } from "./cluster.ts";

it.each([1, 2])(
  "two of three members elect member %i if it has the higher priority",
  async (preferred) => {
    await using cluster = new Cluster();
    const bootstrap = { voters: [1, 2, 3].map(nodeId) };
    for (const id of [1, 2]) {
      await cluster.add(id, { core: { bootstrap, priority: id === preferred ? 1 : 0 } });
    }
    expect((await cluster.elect()).node.id).toBe(preferred);
  },
);
