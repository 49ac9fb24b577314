// What the operator does to a healthy group. The comments name each documented exception that an
// act avoids.
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import type { FaultVfs } from "@waggle/raft-storage/testing";
import { recoverGroup, restoreGroup } from "../../../src/index.ts";
import type { Machine } from "./machine.ts";
import type { Site } from "./site.ts";

/** Members store what they know of each other's logs within this time. */
const RECORDED_MS = 6_500;
const EPOCH_MS = Date.UTC(2030, 0);

export const acts: Readonly<Record<string, (site: Site) => Promise<void>>> = {
  async "wipe a member"(site) {
    const victim = await chooseVictim(site);
    // A sole founder makes a new group, until a member of the old one reaches it.
    await swapDisk(site, victim, { isSilent: victim.founders?.length === 1 });
  },

  async "put back an old directory"(site) {
    const victim = await chooseVictim(site);
    const disk = victim.copyDisk();
    await victim.start();
    await site.repair();
    // A copy that is newer than all that the others have stored cannot be recognised.
    await site.world.sleep(RECORDED_MS);
    await swapDisk(site, victim, { disk });
  },

  async "use the directory of another member"(site) {
    const victim = await chooseVictim(site);
    const other = site.random.pick(site.group.running.filter((each) => each !== victim));
    const disk = other.copyDisk();
    await other.start();
    await site.repair();
    await swapDisk(site, victim, { disk });
  },

  async "found the group again"(site) {
    // The directory of a sole voter serves its clients, until a member of the group reaches it.
    await growToThree(site);
    site.foreignDisks.length = 0;
    site.closeGroup(site.group);
    const diskOf = ({ id }: Machine) => site.foreignDisks.find((old) => old.id === id)?.disk;
    const [late] = await site.found();
    if (late !== undefined && diskOf(late) !== undefined && site.random.chance(0.5)) {
      for (const machine of site.group.machines) {
        // A founder without a log believes the first group that it meets.
        if (machine !== late && !machine.isRunning) await machine.start();
      }
      await site.world.sleep(2_000);
      late.replaceDisk(diskOf(late));
      late.isTampered = true;
      return;
    }
    await site.repair();
    const victim = await chooseVictim(site);
    await swapDisk(site, victim, { disk: diskOf(victim) ?? site.foreignDisks[0]!.disk });
  },

  async "reuse an id"(site) {
    const { random, group } = site;
    if (site.removed.length === 0) {
      if ((await site.voters()).length === 1) await site.join();
      const { node } = await site.leader();
      const other = random.pick(group.running.filter(({ id }) => id !== node.id));
      if (!(await site.attempt("remove", node.removeMember(other.id)))) return;
      site.retire(other);
      await site.pause(3_000);
    }
    if (random.chance(0.5)) for (const machine of group.machines) await machine.start();
    const machine = site.removed.pop()!;
    if (machine.isTampered || random.chance(0.7)) machine.replaceDisk();
    machine.founders = undefined;
    machine.isTampered = true;
    await machine.start();
    await site.leader();
    const { node } = random.pick(group.running);
    group.machines.add(machine);
    machine.isTampered = !(await site.attempt("add an old id", node.addMember(machine.id)));
    await site.pause(3_000);
  },

  async "restore while old members live"(site) {
    const { random, world, group: old } = site;
    site.backups.push(await buffer((await site.leader()).node.backup()));
    await site.pause(1_000);
    const survivor = random.pick(old.running);
    site.openGroup();
    const first = site.addMachine();
    const options = {
      id: first.id,
      to: () => first.openStore(),
      stateMachine: site.createApplication(world.clock, site.release).stateMachine,
      // Restores are a day apart.
      nowMs: EPOCH_MS + site.groups.length * 86_400_000,
    };
    survivor.crash();
    const start = random.chance(0.3)
      ? (await recoverGroup({ ...options, from: await survivor.openStore() })).start
      : await restoreGroup({ ...options, backup: Readable.from([random.pick(site.backups)]) });
    if (start.index <= old.highest.index || start.term <= old.highest.term) {
      throw new Error(`versions went back from ${old.highest.index} to ${start.index}`);
    }
    // Old members with a majority stay a group of their own, with its own history.
    await survivor.start();
    await first.start();
    await site.leader();
    if (await site.attempt("add a member of the old group", first.node.addMember(survivor.id))) {
      throw new Error("a member of another group became a voter");
    }
    await site.pause(1_500);
    await old.check();
    if (old.running.length < old.machines.size) throw new Error("the old group lost a member");
    site.closeGroup(old);
  },

  async "change any member from any member"(site) {
    const { random, group } = site;
    const members = group.running;
    const { node } = random.pick(members);
    const target = random.chance(0.6) ? await site.leader() : random.pick(members);
    const calls = {
      add: async () => node.addMember((await site.startMachine()).id),
      remove: () => node.removeMember(target.id),
      replace: async () => node.replaceMember(target.id, await site.startMachine()),
      demote: () => node.demoteMember(target.id),
      promote: () => node.promoteMember(target.id),
    };
    const name = random.pick(["add", "remove", "remove", "replace", "demote", "promote"] as const);
    const disarm = await crashAtCommit(site, name === "replace" ? 3 : 1);
    const isDone = await site.attempt(name, calls[name]());
    disarm();
    // The operator believes the answer, and takes the machine away immediately.
    if (isDone && (name === "remove" || name === "replace")) site.retire(target);
    if (random.chance(0.3)) for (const machine of group.running) machine.crash();
    await site.pause(4_000);
  },

  async "upgrade one member at a time"(site) {
    site.release += 1;
    for (const machine of site.random.shuffle(site.group.running)) {
      machine.release = site.release;
      await machine.start();
      await site.pause(1_500);
    }
  },
};

/** Fewer voters cannot replace one of their number. */
async function growToThree(site: Site): Promise<void> {
  if ((await site.voters()).length >= 3) return;
  while ((await site.voters()).length < 3) await site.join();
  await site.repair();
}

async function chooseVictim(site: Site): Promise<Machine> {
  await growToThree(site);
  return site.random.pick(await site.voters());
}

/**
 * Replaces a disk at the worst moment: some members are behind, and those that have the newest
 * writes may be down. All have been in the group together, so each knows of the victim's log.
 */
async function swapDisk(
  site: Site,
  victim: Machine,
  { disk, isSilent = false }: { readonly disk?: FaultVfs; readonly isSilent?: boolean },
): Promise<void> {
  const { random, world } = site;
  const others = random.shuffle((await site.voters()).filter((each) => each !== victim));
  const behind = others.splice(0, Math.floor(others.length / 2));
  if (random.chance(0.3)) world.partition(behind.map(({ id }) => id));
  else for (const machine of behind) machine.crash();
  await site.pause(2_500);
  for (const machine of others) if (random.chance(0.8)) machine.crash();
  victim.replaceDisk(disk);
  victim.isTampered = true;
  victim.hasClients = !isSilent;
  world.network.heal();
  for (const machine of random.shuffle([victim, ...behind])) {
    if (!machine.isRunning) await machine.start();
    await site.pause(500);
  }
  await site.pause(3_000);
  // A supervisor starts a failed process again.
  if (random.chance(0.3)) await victim.start();
  if (!isSilent) return;
  await site.until("the wiped founder stops", () => !victim.isRunning);
}

/** Cuts the power of random members around one of the leader's next commits of a change. */
async function crashAtCommit(site: Site, changes: number): Promise<() => void> {
  const { random, group } = site;
  let left = random.chance(0.6) ? changes : random.integer(changes + 1);
  for (let call = 0; call < 3; call += 1) void site.pause(5).then(() => group.call());
  return (await site.leader()).node.subscribe(({ type }) => {
    if (type !== "members" || (left -= 1) !== 0) return;
    for (const machine of group.running) {
      if (random.chance(0.5)) void site.pause(0.5).then(() => machine.crash());
    }
  });
}
