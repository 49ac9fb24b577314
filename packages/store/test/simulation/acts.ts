// What the operator does to a healthy group. Unless an act says so, the group needs no call.
import { buffer } from "node:stream/consumers";
import { isStoreError } from "../../src/index.ts";
import type { Clients } from "./clients.ts";
import type { Machine } from "./machine.ts";
import type { Site } from "./site.ts";

/** The state of a run. */
export interface Run {
  readonly site: Site;
  readonly clients: Clients;
  /** The machines that the group should consist of. */
  group: readonly Machine[];
  /** How many groups the operator has asked for. */
  groupsMax: number;
}

/** Members store what they know of each other's logs within this time. */
const RECORDED_MS = 6_500;
/** Long enough for any member that would found a group. */
const TEMPTATION_MS = 12_000;

/** Starts the first members, late and amid faults. */
export async function found(run: Run): Promise<void> {
  const { site, group } = run;
  const { random } = site;
  const victims = minorityOf(run);
  for (const machine of random.shuffle([...group])) {
    if (random.chance(0.2)) site.partition(someOf(site, group));
    if (site.serving.length > 0) throw new Error("a group began without all its peers");
    site.start([machine], group);
    await site.pause(random.pick([0, 100, 5_000]));
  }
  site.partition([]);
  while (random.chance(0.6)) {
    await site.pause(2_600);
    const machine = random.pick(group);
    if (victims.includes(machine)) machine.replaceDisk();
    machine.start();
  }
}

export const acts: Readonly<Record<string, (run: Run) => Promise<void>>> = {
  async "wipe a minority"(run) {
    await growToThree(run);
    const { site, group } = run;
    const victims = minorityOf(run);
    if (site.random.chance(0.5)) site.partition(someOf(site, group));
    for (const machine of group) if (site.random.chance(0.4)) machine.crash();
    do {
      for (const victim of victims) victim.replaceDisk();
      site.start(victims, group);
      await site.pause(site.random.pick([1_500, TEMPTATION_MS]));
    } while (site.random.chance(0.3));
  },

  async "wipe members that have an outdated list"(run) {
    await growToThree(run);
    const victims = minorityOf(run);
    for (const victim of victims) victim.replaceDisk();
    // A list without any member that has data is safe only while such a member reaches them.
    const { dnsDelayMs } = run.site;
    run.site.dnsDelayMs = 0;
    run.site.start(victims);
    await run.site.world.sleep(TEMPTATION_MS);
    run.site.dnsDelayMs = dnsDelayMs;
    for (const victim of victims) victim.peers = run.group;
  },

  async "wipe a majority, and recover"(run) {
    await growToThree(run);
    const { site, group } = run;
    const backup = await quiesce(run);
    const [survivor, ...victims] = site.random.shuffle([...group]) as [Machine, ...Machine[]];
    for (const machine of victims) machine.replaceDisk();
    survivor.crash();
    if (site.random.chance(0.5)) site.partition([survivor]);
    site.start(site.random.chance(0.5) ? victims : group, group);
    await site.world.sleep(TEMPTATION_MS);
    if (site.serving.length > 0) throw new Error("a group runs without a majority");
    if (victims.some(({ log }) => log.length === 0)) throw new Error("a member waits in silence");
    if (site.random.chance(0.5)) await survivor.recover();
    else await restore(survivor, backup);
    run.groupsMax += 1;
  },

  async "put back an old directory"(run) {
    await growToThree(run);
    const { site } = run;
    const victim = site.random.pick(run.group);
    const disk = victim.copyDisk();
    if (site.random.chance(0.3)) victim.replaceDisk();
    await repair(run);
    await site.world.sleep(RECORDED_MS);
    victim.replaceDisk(disk);
  },

  async "use the directory of another member"(run) {
    await growToThree(run);
    const { site } = run;
    const [victim, other] = site.random.shuffle([...run.group]) as [Machine, Machine];
    const own = victim.copyDisk();
    victim.replaceDisk(other.copyDisk());
    site.start([victim, other], run.group);
    await site.until("the start is refused", () => isStoreError(victim.refusal));
    victim.replaceDisk(own);
  },

  async "resize with one call"(run) {
    const { machines, random } = run.site;
    const size = random.pick([1, 2, 3, 3, 5, 5]);
    await resize(
      run,
      (random.chance(0.7) ? machines : random.shuffle([...machines])).slice(0, size),
    );
  },

  async "restart some or all together"({ site, group }) {
    const machines = site.random.chance(0.5) ? group : someOf(site, group);
    const startMs = site.world.nowMs;
    await Promise.all(machines.map((machine) => machine.stop()));
    const tookMs = site.world.nowMs - startMs;
    if (tookMs > 5_000) throw new Error(`close took ${tookMs} ms`);
    await site.pause(3_000);
  },

  async "cut the power and the network"({ site, group }) {
    for (let round = 0; round < 3; round += 1) {
      site.partition(someOf(site, group));
      site.start(someOf(site, group), group);
      await site.pause(3_000);
    }
  },
};

/** Ends all faults. Then the group must be complete, and its history linearizable. */
export async function repair({ site, group, clients, groupsMax }: Run): Promise<void> {
  site.partition([]);
  clients.isPaused = false;
  for (const machine of group) if (machine.ip === undefined) machine.start();
  await site.untilComplete(group);
  await site.world.sleep(500);
  await clients.check();
  if (clients.groupIds.size > groupsMax) throw new Error("a second group has served clients");
}

async function growToThree(run: Run): Promise<void> {
  const { group, site } = run;
  const others = site.machines.filter((machine) => !group.includes(machine));
  if (group.length < 3) await resize(run, [...group, ...others].slice(0, 3));
}

async function resize(run: Run, next: readonly Machine[]): Promise<void> {
  const { site, group } = run;
  const { random } = site;
  const leaving = group.filter((machine) => !next.includes(machine));
  const coming = next.filter((machine) => !group.includes(machine));
  // Those that were members before may still have their disks, also of an earlier group.
  for (const machine of coming) {
    if (run.groupsMax > 1 || random.chance(0.3)) machine.replaceDisk();
  }
  site.start(coming, [...new Set([...group, ...next])]);
  if (group.length > 2 && leaving.length > 0 && random.chance(0.3)) leaving[0]!.crash();
  await site.pause(2_000);
  const caller = random.pick(group.filter(({ store }) => store !== undefined));
  await caller.store!.setMembers(next.map((each) => random.pick([each.name, each.address])));
  // Their supervisors restart the removed members meanwhile.
  await site.pause(6_000);
  for (const machine of leaving) machine.crash();
  run.group = next;
  for (const machine of next) machine.peers = next;
  await repair(run);
}

/** Lets all members store all writes, so that a recovery must lose none. Returns a backup. */
async function quiesce({ site, clients, group }: Run): Promise<Uint8Array> {
  clients.isPaused = true;
  await site.world.sleep(4_000);
  return await buffer(site.random.pick(group).store!.raft.backup());
}

async function restore(machine: Machine, backup: Uint8Array): Promise<void> {
  machine.replaceDisk();
  await machine.recover(backup);
}

function minorityOf({ site, group }: Run): readonly Machine[] {
  return site.random.shuffle([...group]).slice(0, Math.floor((group.length - 1) / 2));
}

function someOf({ random }: Site, machines: readonly Machine[]): readonly Machine[] {
  return machines.filter(() => random.chance(0.5));
}
