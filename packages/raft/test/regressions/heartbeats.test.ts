import type { TestCluster } from "../../src/testing/index.ts";
import { describe, expect, it } from "vitest";
import { createTestCluster } from "../../src/testing/index.ts";
import { Register, text } from "../register.ts";
import { LogMatching } from "./log-matching.ts";
import { SlowLanes } from "./slow-lanes.ts";

const ROUNDS = 5;

/**
 * Proposes on every member that runs, over and over, for so long; returns what was acknowledged.
 */
async function write(cluster: TestCluster, name: string, ms: number): Promise<string[]> {
  const done: string[] = [];
  for (let passed = 0; passed < ms; passed += 10) {
    for (const { id, node } of cluster.members) {
      const line = `${name}.${passed}.${id}`;
      node.propose(text(line)).then(
        () => done.push(line),
        () => undefined,
      );
    }
    await cluster.advance(10);
  }
  return done;
}

describe("heartbeats and appends that overtake each other", () => {
  // The leader is cut off, continues writing, and hears of the next one in the middle of that; now
  // and then one loses power.
  it.each([1, 2, 3])(
    "keep logs, leaders and state machines consistent across terms and restarts (hashicorp/raft 695, seed %i)",
    async (seed) => {
      const log = new LogMatching();
      await using cluster = await createTestCluster({
        seed,
        stateMachine: () => new Register(),
        core: { trace: log.trace },
        snapshots: { intervalEntries: 40, trailingEntries: 5 },
      });
      const lanes = new SlowLanes(cluster, 60);
      for (const { id } of cluster.members) {
        cluster.crash(id, "process");
        await cluster.start(id);
      }
      const done: string[] = [];
      for (let round = 0; round < ROUNDS; round += 1) {
        const { id } = await cluster.elected();
        cluster.partition([id]);
        done.push(...(await write(cluster, `${seed}.${round}.cut`, 900)));
        cluster.network.heal();
        done.push(...(await write(cluster, `${seed}.${round}.healed`, 300)));
        const { id: victim } = cluster.random.pick(cluster.members);
        cluster.crash(victim);
        await cluster.start(victim);
      }
      const leader = await cluster.elected();
      await cluster.settle(leader.node.propose(text("last")));
      const linesOf = () => cluster.members.map(({ stateMachine }) => stateMachine.lines);
      await cluster.until(() => linesOf().every((lines) => lines.at(-1) === "last"));
      const [lines, ...others] = linesOf();
      for (const other of others) expect(other).toEqual(lines);
      expect(new Set(lines).size).toBe(lines?.length);
      expect(done.filter((line) => !lines?.includes(line))).toEqual([]);
      expect([...log.violations, ...cluster.violations]).toEqual([]);
      expect(Math.min(...Object.values(lanes.overtakings))).toBeGreaterThan(0);
    },
  );
});
