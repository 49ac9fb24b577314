// The unlock key of managers that were away, are promoted, or recover the swarm.
import { expect, test } from "vitest";
import { type Scenario, startScenario } from "./scenario.ts";

/** A manager answers when its own disk is locked with the key. */
const keyOf = (run: Scenario, host: number) => run.call(host, ({ swarm }) => swarm.unlockKey());
const unlock = (run: Scenario, host: number, key: string) =>
  run.call(host, ({ swarm }) => swarm.unlock(key));

async function startLocked(managers: number, workers: number): Promise<Scenario> {
  const run = await startScenario(managers, workers);
  await run.changeSwarm({ autolock: true });
  for (let host = 1; host <= managers; host += 1) await keyOf(run, host);
  return run;
}

test("a manager that missed a rotation opens with the former key, and then takes the new one", async () => {
  const run = await startLocked(3, 0);
  const former = await keyOf(run, 1);
  run.kill(3);
  await run.call(1, ({ swarm }) => swarm.update((spec) => spec, { rotateManagerUnlockKey: true }));
  const key = await keyOf(run, 1);
  await run.start(3);
  await expect(unlock(run, 3, key)).rejects.toThrow("use the former one");
  await unlock(run, 3, former);
  expect(await keyOf(run, 3)).toBe(key);
  await run.restart(3);
  await expect(unlock(run, 3, former)).rejects.toThrow("invalid key provided");
  await unlock(run, 3, key);
});

test("a promoted worker is locked; without the key it can only leave, which stops its tasks", async () => {
  const run = await startLocked(1, 1);
  await run.untilServing(1, 2);
  await run.changeNode(2, { role: "manager" });
  await run.converge();
  await run.restart(2);
  expect((await run.info(2)).LocalNodeState).toBe("locked");
  expect(run.host(2).tasks.running()).toHaveLength(1);
  await expect(run.call(2, ({ swarm }) => swarm.leave())).rejects.toThrow("--force");
  await run.call(2, ({ swarm }) => swarm.leave({ force: true }));
  await run.timeUntil(() => run.host(2).tasks.running().length === 0);
  expect((await run.info(2)).LocalNodeState).toBe("inactive");
});

test("without the manager that created it, a recovered swarm keeps root, lock and workers", async () => {
  const run = await startLocked(3, 1);
  const rootOf = async () => (await run.call(2, ({ swarm }) => swarm.inspect())).TLSInfo.TrustRoot;
  const before = [await rootOf(), await keyOf(run, 2)];
  run.kill(1, 3);
  await run.call(2, ({ swarm }) => swarm.recover());
  expect([await rootOf(), await keyOf(run, 2)]).toEqual(before);
  await run.untilServing(2, 2);
});
