import { expect, it } from "vitest";
import { createTestCluster } from "../../../src/testing/index.ts";
import { prepare } from "../../identity/scenario.ts";
import { Register } from "../../register.ts";
import { createKeyValueApplication } from "../../simulation/operator/application.ts";
import type { Machine } from "../../simulation/operator/machine.ts";
import { Site } from "../../simulation/operator/site.ts";

/** Runs a script with machines whose release is the format that they support. */
async function play(script: (site: Site) => Promise<void>, seed = 1): Promise<void> {
  const world = await createTestCluster({ seed, members: 0, stateMachine: () => new Register() });
  const site = new Site(world, (clock, supported) => {
    const application = createKeyValueApplication(clock, 0);
    Object.assign(application.stateMachine, { formats: () => ({ supported, required: 1 }) });
    return application;
  });
  site.release = 2;
  await world.settle(script(site), { timeoutMs: 300_000 });
}

/** Cuts the power of all machines, and starts some. Returns the formats that these show. */
async function restartOnly(site: Site, machines: readonly Machine[]): Promise<string[]> {
  for (const machine of site.group.machines) machine.crash();
  for (const machine of machines) await machine.start();
  await site.leader();
  await site.world.sleep(500);
  const shown = ({ node }: Machine) => node.status().memberFormats.map((m) => m.supported ?? "?");
  return [...new Set(machines.map((machine) => shown(machine).join()))];
}

it.each([1, 2, 3])("a majority remembers a member's format through restarts: seed %i", (seed) =>
  play(async (site) => {
    const [first, second, third] = prepare(site, 3);
    for (const format of [2, 1, 2]) {
      third.release = format;
      await site.repair();
      for (let round = 0; round < 2; round += 1) {
        expect(await restartOnly(site, [first, second])).toEqual([`2,2,${format}`]);
      }
    }
  }, seed),
);

it("a majority remembers its presumption about a founder that has never started", () =>
  play(async (site) => {
    const founders = prepare(site, 3).slice(0, 2);
    await restartOnly(site, founders);
    expect(await restartOnly(site, founders)).toEqual(["2,2,2"]);
  }));

it.each([1, 2])("a majority remembers the format %i of a member that was added", (format) =>
  play(async (site) => {
    const founders = prepare(site, 3);
    await site.repair();
    site.release = format;
    await site.join();
    await site.repair();
    expect(await restartOnly(site, founders)).toEqual([`2,2,2,${format}`]);
  }),
);

it("a learner that has never connected has the leader's format, until it connects", () =>
  play(async (site) => {
    const founders = prepare(site, 3);
    await site.repair();
    const learner = site.addMachine();
    await founders[0].node.addLearner(learner.id);
    await site.world.sleep(3_000);
    expect(await restartOnly(site, founders)).toEqual(["2,2,2,2"]);
    learner.release = 1;
    await learner.start();
    await site.world.sleep(3_000);
    expect(await restartOnly(site, founders)).toEqual(["2,2,2,1"]);
  }));

it("stored formats are dropped after a release that does not renew them has used the log", () =>
  play(async (site) => {
    const machines = prepare(site, 3);
    await site.repair();
    for (const machine of machines) Object.assign(machine, { hasMetadata: false, release: 1 });
    await restartOnly(site, machines);
    for (const machine of machines) Object.assign(machine, { hasMetadata: true, release: 2 });
    expect(await restartOnly(site, machines.slice(0, 2))).toEqual(["2,2,?"]);
  }));
