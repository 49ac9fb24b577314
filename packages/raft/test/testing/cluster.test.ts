import { describe, expect, it } from "vitest";
import { createTestCluster } from "../../src/testing/index.ts";
import { Register, text } from "../register.ts";

async function run(seed: number): Promise<{ digest: string; lines: readonly string[] }> {
  await using cluster = await createTestCluster({ seed, stateMachine: () => new Register() });
  const leader = await cluster.elected();
  for (const line of ["a", "b", "c"]) await cluster.settle(leader.node.propose(text(line)));
  cluster.crash(leader.id);
  const next = await cluster.elected();
  await cluster.settle(next.node.propose(text("d")));
  await cluster.start(leader.id);
  await cluster.until(() => leader.stateMachine.lines.length === 4, { what: "catching up" });
  cluster.check();
  return { digest: cluster.digest(), lines: leader.stateMachine.lines };
}

describe("a simulated cluster", () => {
  it("runs production code through crashes, identically for the same seed", async () => {
    const first = await run(7);
    expect(first.lines).toEqual(["a", "b", "c", "d"]);
    expect(await run(7)).toEqual(first);
    expect((await run(8)).digest).not.toBe(first.digest);
  });

  it("delivers nothing from a crashed process, so a crashed leader makes no transfer", async () => {
    await using cluster = await createTestCluster({ seed: 1, stateMachine: () => new Register() });
    const { id } = await cluster.elected();
    const crashedMs = cluster.nowMs;
    cluster.crash(id, "process");
    await cluster.until(() => cluster.leader !== undefined);
    const electionTimeoutMs = 500;
    expect(cluster.nowMs - crashedMs).toBeGreaterThan(electionTimeoutMs - 100);
  });
});
