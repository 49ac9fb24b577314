import { expect, test } from "vitest";
import { RESTART_LOOP_OVER_MS } from "../../src/planner/limits.ts";
import { spec, StagedSwarm } from "./staged-swarm.ts";

/** One task fails with `cause`, and the next ones with a follow-up error. Then a task runs. */
async function crash(swarm: StagedSwarm, cause: string, count: number): Promise<void> {
  let failed = 0;
  swarm.behaviour = () =>
    failed === count
      ? { state: "running" }
      : { state: "failed", error: failed++ === 0 ? cause : "stale lock" };
  await swarm.pass((count + 1) * 9_000, (count + 1) * 3);
}

async function started(options?: Parameters<typeof StagedSwarm.start>[1]): Promise<StagedSwarm> {
  const swarm = await StagedSwarm.start(["a"], options);
  await swarm.deploy(spec(1));
  return swarm;
}

test.each([5, 1])(
  "a new leader knows the first of 100 failures, with a history of %i",
  async (taskHistoryLimit) => {
    const swarm = await started({ taskHistoryLimit });
    await crash(swarm, "out of memory", 100);
    const text = await swarm.explain("service");
    expect(text).toMatch(/first failure of 100 in a row was task T1 on .* ago: out of memory/);
    expect(text).toMatch(/service logs --since \S+Z web/);
    expect(swarm.tasks()).toHaveLength(taskHistoryLimit);
  },
);

test("a loop ends with a task that keeps running, and with a new spec", async () => {
  const swarm = await started();
  await crash(swarm, "one", 3);
  await swarm.pass(RESTART_LOOP_OVER_MS);
  await crash(swarm, "two", 2);
  expect(await swarm.explain("service")).toMatch(/stale lock.*first failure of 2 .*: two/s);
  await swarm.deploy(spec(1, { forceUpdate: 1 }));
  expect(await swarm.explain("service")).not.toContain("first failure");
});

test("a replica that has used up its attempts shows its first failure", async () => {
  const swarm = await StagedSwarm.start(["a"]);
  await swarm.deploy(spec(1, { restart: { ...spec(1).task.restart, maxAttempts: 7 } }));
  await crash(swarm, "one", 9);
  expect(await swarm.explain("service")).toMatch(/first failure of 8 .*: one/);
});
