import { describe, expect, it } from "vitest";
import type { Machine } from "../simulation/operator/machine.ts";
import type { Site } from "../simulation/operator/site.ts";
import { copyLog, found, play, read, startToFail, write } from "./scenario.ts";

const WRONG_STORE = { code: "wrong-store" };

/** Founds a group, and waits until all members have stored what they know of its writes. */
async function foundAndWrite(site: Site, values: readonly string[], length = 3) {
  const machines = await found(site, length);
  for (const value of values) await write(machines[0], value);
  await site.world.sleep(6_500);
  return machines;
}

async function expectOneGroup(site: Site, groupId: string | undefined): Promise<void> {
  await site.repair();
  await site.world.sleep(1_000);
  for (const machine of site.group.machines) {
    expect(await read(machine)).toBe("own");
    expect(machine.node.status().groupId).toBe(groupId);
  }
}

describe.each([false, true])("a log without its metadata; only a snapshot: %s", (isCompacted) => {
  const copy = async (machine: Machine) => {
    if (isCompacted) await machine.node.snapshot();
    await copyLog(machine);
  };

  it.each([1, 2, 3])("keeps its group, if one member after another is copied: seed %i", (seed) =>
    play(async (site) => {
      const machines = await foundAndWrite(site, ["own"]);
      const { groupId } = machines[0].node.status();
      for (const machine of site.random.shuffle(machines)) {
        await copy(machine);
        await expectOneGroup(site, groupId);
      }
    }, seed),
  );

  it("gets a new id if all members are copied at once", () =>
    play(async (site) => {
      const machines = await foundAndWrite(site, ["own"]);
      await Promise.all(machines.map(copy));
      await site.repair();
      await site.world.sleep(1_000);
      const { groupId } = machines[0].node.status();
      expect(groupId).toBeDefined();
      await expectOneGroup(site, groupId);
    }));

  it("works in a majority, and gets the id back from a member that was down", () =>
    play(async (site) => {
      const [first, second, away] = await foundAndWrite(site, ["earlier"]);
      const { groupId } = away.node.status();
      away.crash();
      await Promise.all([first, second].map(copy));
      for (const machine of [first, second]) await machine.start();
      await write(await site.leader(), "own");
      await site.world.sleep(3_000);
      await expectOneGroup(site, groupId);
    }));

  it("forms a quorum with a member that is behind", () =>
    play(async (site) => {
      const [leader, behind, copied] = await foundAndWrite(site, ["earlier"]);
      behind.crash();
      await write(leader, "own");
      await read(copied);
      await copy(copied);
      leader.crash();
      for (const machine of [behind, copied]) await machine.start();
      expect(await read(await site.leader())).toBe("own");
    }));

  it("of a sole voter gets the id back from a learner", () =>
    play(async (site) => {
      const [voter] = await foundAndWrite(site, ["own"], 1);
      await voter.node.addLearner((await site.startMachine()).id);
      await site.world.sleep(6_500);
      const { groupId } = voter.node.status();
      await copy(voter);
      await expectOneGroup(site, groupId);
    }));

  it("is refused if it is outdated", () =>
    play(async (site) => {
      const [, , victim] = await foundAndWrite(site, ["earlier"]);
      await copy(victim);
      const old = victim.copyDisk();
      await site.repair();
      await write(await site.leader(), "own");
      await site.world.sleep(1_000);
      victim.replaceDisk(old);
      expect(await startToFail(site, victim)).toMatchObject(WRONG_STORE);
    }));

  it.each([1, 2, 3, 4])("is refused if it is of another group: seed %i", (seed) =>
    play(async (site) => {
      const [leader, , stranger] = await foundAndWrite(site, ["a", "b", "c", "d"]);
      await leader.node.transferLeadership();
      await site.world.sleep(500);
      await copy(stranger);
      site.closeGroup(site.group);
      await foundAndWrite(site, ["own"]);
      site.group.running.find(({ id }) => id === stranger.id)!.crash();
      expect(await startToFail(site, stranger)).toMatchObject(WRONG_STORE);
      expect(await read(await site.leader())).toBe("own");
    }, seed),
  );
});

it("a member may move to a store without methods for metadata", () =>
  play(async (site) => {
    const [, , moved] = await foundAndWrite(site, ["own"]);
    await copyLog(moved);
    moved.hasMetadata = false;
    await site.repair();
    expect(await read(moved)).toBe("own");
  }));
