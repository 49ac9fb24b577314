import type { Member } from "@waggle/gossip-swim";
import { expect, test } from "vitest";
import { LostNodes } from "../../../src/task-networks/readiness/lost-nodes.ts";

test("the loss and return of the managers concern only the nodes that are not alive", () => {
  const states: Record<string, Member["state"]> = { alive: "alive", dead: "dead", left: "left" };
  const changed: string[] = [];
  const lost = new LostNodes({
    gossip: {
      member: (id) => states[id] && ({ state: states[id], meta: new Uint8Array() } as Member),
    },
    clock: { setTimer: (_ms, run) => (run(), () => undefined) },
    members: { hasNode: () => true },
    reachability: { nodeChanged: (id) => void changed.push(id) },
  });
  const lostIds = () => ["alive", "dead", "left", "unknown"].filter((id) => lost.isLost(id, false));
  expect(lostIds()).toEqual(["dead"]);
  lost.setIsolated(true);
  expect(changed.splice(0)).toEqual(["dead", "left", "unknown"]);
  expect(lostIds()).toEqual(["dead", "left", "unknown"]);
  lost.setIsolated(false);
  expect(changed).toEqual(["dead", "left", "unknown"]);
});
