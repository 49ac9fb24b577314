import { expect, test } from "vitest";
import { howToUnite } from "../../src/rules/volume-advice.ts";
import { idOf } from "../support/samples.ts";
import { StagedSwarm } from "./staged-swarm.ts";

test("a volume is moved to a path of the host, and a path is never moved", async () => {
  const view = (await StagedSwarm.start()).store.view();
  const adviceFor = (name: string): string =>
    howToUnite(view, [
      { name, nodeId: idOf("a") },
      { name: "web.1:/srv", nodeId: idOf("b") },
    ]);
  expect(adviceFor("rows")).toBe("Bring them to one node: `swarm-node volume move rows b`.");
  expect(adviceFor("web.1:/opt")).toContain("copy the files");
});
