import type { Node } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { PathWatch } from "../../../src/features/volumes/failover/path-watch.ts";

const blockedTo = (...peers: string[]) =>
  ({
    id: "home",
    status: { state: "ready" },
    description: { conditions: peers.map((subject) => ({ kind: "path", subject, message: "" })) },
  }) as unknown as Node;

test("a path that opens counts once, from before its report, even if another stays blocked", () => {
  const watch = new PathWatch();
  const reports = [[], ["a"], ["a", "b"], ["a", "b"], ["a"], ["a"]];
  const times = reports.map((peers, at) => watch.reopenedAfterMs(blockedTo(...peers), at * 1_000));
  expect(times).toEqual([undefined, undefined, undefined, undefined, 92_000, undefined]);
});
