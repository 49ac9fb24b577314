// Certificates on hosts whose clocks are wrong, or have moved by months.
import { AUTHORITY_VALIDITY_MS, createAuthority } from "@waggle/swarm-identity";
import { expect, test } from "vitest";
import { type Scenario, startScenario } from "../simulation/scenario.ts";

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const ALL = [1, 2, 3, 4];

const credentialsOf = (run: Scenario) =>
  run.swarm.hosts.map(({ member }) => member!.identity.credentials!);

async function restartAt(run: Scenario, days: number, ...hosts: number[]): Promise<void> {
  for (const host of hosts) run.host(host).clockAheadMs = days * DAY_MS;
  await run.restart(...hosts);
}

test("a machine can join if its clock is wrong by minutes, but not by hours", async () => {
  const run = await startScenario(1, 0);
  const host = run.swarm.addHost();
  host.clockAheadMs = -120 * MINUTE_MS;
  await expect(run.settle(run.swarm.join(host, "worker"))).rejects.toThrow(
    /the clocks differ: it is 20\S+ on this machine, and 20\S+ on the manager.*timedatectl/,
  );
  host.clockAheadMs = -30 * MINUTE_MS;
  await run.settle(run.swarm.join(host, "worker"));
  await run.untilServing(1, 2);
});

test("nodes whose clocks jump by 80 days renew their certificates with new keys, and no task restarts", async () => {
  const run = await startScenario(3, 1);
  await run.untilServing(1, 4);
  const [before, keys] = [run.processes(), credentialsOf(run).map(({ key }) => key)];
  for (const host of run.swarm.hosts) host.clockAheadMs = 80 * DAY_MS;
  await run.timeUntil(() => credentialsOf(run).every(({ key }) => !keys.includes(key)));
  await run.converge();
  expect(run.processes()).toEqual(before);
});

test("a swarm that was off for a year comes back without a person", async () => {
  const run = await startScenario(3, 1);
  await restartAt(run, 365, ...ALL);
  await run.untilServing(2, 4);
  await run.timeUntil(() => credentialsOf(run).every(({ isProvisional }) => !isProvisional));
});

test("a worker whose clock is a year behind continues, and logs the clocks", async () => {
  const run = await startScenario(1, 1);
  await restartAt(run, -365, 2);
  await run.untilServing(1, 2);
  await run.timeUntil(() =>
    run.logOf(2).includes("the clocks of this machine and of the leader differ"),
  );
});

test("a worker whose clock is a year ahead names the clock, and returns when it is corrected", async () => {
  const run = await startScenario(1, 1);
  await restartAt(run, 365, 2);
  await run.timeUntil(async () =>
    /clock of this machine.*expired at.*timedatectl/.test((await run.info(2)).Error),
  );
  run.host(2).clockAheadMs = 0;
  await run.untilServing(1, 2);
  await run.timeUntil(async () => (await run.info(2)).Error === "");
});

test("the swarm continues when all clocks are set to a time before its root was created", async () => {
  const run = await startScenario(3, 1);
  await restartAt(run, -365, ...ALL);
  await run.untilServing(2, 4);
});

test("`info` warns before an own root expires, and a rotation ends the warning", async () => {
  const run = await startScenario(3, 1);
  const { CreatedAt } = await run.call(1, ({ swarm }) => swarm.inspect());
  const own = createAuthority(Date.parse(CreatedAt) - AUTHORITY_VALIDITY_MS + 400 * DAY_MS);
  const rotate = async (CAConfig: object): Promise<void> => {
    await run.call(1, ({ swarm }) => swarm.update((spec) => ({ ...spec, CAConfig })));
    await run.converge();
  };
  await rotate({ SigningCACert: own.certificate, SigningCAKey: own.key });
  await restartAt(run, 399, ...ALL);
  // A manager shows warnings only while it knows the leader.
  await run.untilServing(1, 4);
  expect((await run.info(1)).Warnings?.join()).toContain(
    "The root certificate of this swarm expires at",
  );
  await rotate({ ForceRotate: 1 });
  expect((await run.info(1)).Warnings ?? []).toEqual([]);
  await restartAt(run, 450, ...ALL);
  await run.untilServing(2, 4);
});
