// Rotations of the root certificate that some node misses.
import { expect, test } from "vitest";
import { DATA_DIRECTORY } from "../../src/testing/host.ts";
import { type Scenario, startScenario } from "../simulation/scenario.ts";

const inspect = (run: Scenario) => run.call(1, ({ swarm }) => swarm.inspect());
const untilError = (run: Scenario, host: number, text: RegExp) =>
  run.timeUntil(async () => text.test((await run.info(host)).Error));

function beginRotation(run: Scenario, rotateCompromisedRoot = false): Promise<void> {
  const CAConfig = { ForceRotate: Math.floor(run.swarm.nowMs) };
  return run.call(1, ({ swarm }) =>
    swarm.update((spec) => ({ ...spec, CAConfig }), { rotateCompromisedRoot }),
  );
}

async function rotate(run: Scenario, isCompromised = false): Promise<void> {
  await beginRotation(run, isCompromised);
  await run.timeUntil(async () => !(await inspect(run)).RootRotationInProgress);
}

/** Waits until exactly these hosts report another root than the swarm's. */
async function untilOutdated(run: Scenario, ...hosts: number[]): Promise<void> {
  await run.timeUntil(async () => {
    const root = (await inspect(run)).TLSInfo.TrustRoot;
    const outdated = (await run.call(1, ({ nodes }) => nodes.list()))
      .filter(({ Description }) => Description.TLSInfo?.TrustRoot !== root)
      .map(({ Description }) => Description.Hostname);
    return outdated.sort().join() === hosts.map((host) => `host-${host}`).join();
  });
}

test("a worker and a manager that miss three rotations return, although the quorum needs that manager", async () => {
  const run = await startScenario(3, 2);
  run.kill(3, 5);
  for (let round = 0; round < 3; round += 1) await rotate(run);
  await untilOutdated(run, 3, 5);
  run.kill(2);
  await run.start(3, 5);
  await run.untilServing(3, 4);
  await run.start(2);
  await untilOutdated(run);
});

test("the next leader completes a rotation that replaced an unfinished one", async () => {
  const run = await startScenario(3, 1);
  run.host(4).freeze(1_500);
  await beginRotation(run);
  await beginRotation(run);
  expect((await inspect(run)).RootRotationInProgress).toBe(true);
  await run.restart(1);
  await run.converge();
  await untilOutdated(run);
});

test("a copy of a node's key is refused with an alarm after the node has renewed twice", async () => {
  const run = await startScenario(1, 1);
  const [file, { disk }] = [`${DATA_DIRECTORY}/identity.json`, run.host(2)];
  await run.settle(run.host(2).stop());
  const copy = await disk.byHand().read(file);
  await run.start(2);
  await run.converge();
  await rotate(run);
  await rotate(run);
  run.kill(2);
  await disk.byHand().replace(file, copy);
  await run.start(2);
  await untilError(run, 2, /knows node host-2 by another key.*docker node rm --force/);
  await run.call(1, ({ nodes }) => nodes.remove("host-2", { force: true }));
  await run.call(2, ({ swarm }) => swarm.leave({ force: true }));
  await run.settle(run.swarm.join(run.host(2), "worker"));
  await run.untilServing(1, 2);
});

test("after the rotation of a compromised root, a node that was down must join again", async () => {
  const run = await startScenario(1, 2);
  run.kill(3);
  await rotate(run, true);
  // After that, the managers no longer send a bridge to the root that the node knows.
  await rotate(run, true);
  await run.start(3);
  await untilError(run, 3, /different root certificates.*docker swarm leave/);
  await run.untilServing(1, 2);
});
