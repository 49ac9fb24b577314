import { CLUSTER_FAULT } from "./cluster.ts";
import { DATA_FAULTS } from "./data/faults.ts";
import { VOLUME } from "./data/project.ts";
import { FIREWALL } from "./firewall.ts";
import { FILLING_DISK } from "./filling-disk.ts";
import { LOST_MOUNT } from "./lost-mount.ts";
import type { Machine } from "./machine.ts";
import { NEW_ADDRESS } from "./new-address.ts";
import {
  join,
  leave,
  removeNode,
  rotateRoot,
  setAutolock,
  setEncryption,
  setRole,
} from "./operator.ts";
import { playOutage } from "./outage.ts";
import type { Fault, Scene } from "./scene.ts";
import { SHORTAGES } from "./shortages.ts";
import { STANDBY_FAULTS } from "./standby/faults.ts";
import { JOURNAL } from "./standby/journal.ts";
import { POINT_FAULTS } from "./standby/point-faults.ts";
import { MANAGERS_MIN } from "./swarm.ts";

/** A fault that begins, lasts and ends. */
function lasting(
  name: string,
  begin: (machine: Machine) => Promise<void> | void,
  end: (machine: Machine) => Promise<void> | void,
): Fault {
  const play = async ({ machine, hold }: Scene): Promise<void> => {
    await begin(machine);
    await hold();
    await end(machine);
  };
  return { name, play };
}

/** Drops packets between the machine's side, which may have a second machine, and all others. */
async function dropPackets(scene: Scene, percent: number, isOneWay: boolean): Promise<void> {
  const { swarm, machine, random, hold } = scene;
  const hosts = swarm.machines.map(({ host }) => host);
  const side = [...new Set([machine.host, random.pick(hosts)].slice(0, 1 + random.integer(2)))];
  const rest = hosts.filter((host) => !side.includes(host));
  const ways = random.shuffle([
    { from: side, to: rest },
    { from: rest, to: side },
  ]);
  const ends: (() => Promise<void>)[] = [];
  for (const { from, to } of ways.slice(isOneWay ? 1 : 0)) {
    const [senders, receivers] = [from, to].map((each) => each.map(({ name }) => name).join(" "));
    swarm.run.note(`${percent} % of the packets from ${senders} to ${receivers} are lost`);
    for (const host of from) ends.push(await host.dropPackets(to, percent));
  }
  await hold();
  for (const end of ends) await end();
}

async function changeRole({ swarm, machine, nodeId }: Scene, role: Machine["role"]): Promise<void> {
  await setRole(swarm, nodeId, role);
  machine.role = role;
}

const PROCESS_FAULTS: readonly Fault[] = [
  lasting(
    "kill",
    (machine) => machine.end("SIGKILL"),
    (machine) => machine.start(),
  ),
  lasting(
    "restart",
    (machine) => machine.end("SIGTERM"),
    (machine) => machine.start(),
  ),
  lasting(
    "freeze",
    ({ node }) => node.signal("SIGSTOP"),
    ({ node }) => node.signal("SIGCONT"),
  ),
  lasting(
    "reboot",
    (machine) => machine.powerOff(),
    (machine) => machine.powerOn(),
  ),
  lasting(
    "dead-engine",
    ({ host }) => host.killEngine(),
    ({ host }) => host.startEngine(),
  ),
  lasting(
    "frozen-engine",
    ({ host }) => host.freezeEngine(),
    ({ host }) => host.thawEngine(),
  ),
  {
    name: "prune",
    play: async ({ machine, hold }) => {
      const docker = (...args: string[]) => machine.host.docker(args, { timeoutMs: 120_000 });
      await docker("system", "prune", "--force");
      // With `--volumes`, the operator would delete the data of a database that is just being
      // restarted.
      const unused = await docker("volume", "ls", "--quiet", "--filter=dangling=true");
      const isData = (name: string): boolean => name === VOLUME || name.startsWith(JOURNAL);
      for (const name of unused.split("\n").filter((each) => each !== "" && !isData(each))) {
        await docker("volume", "rm", name).catch(() => undefined);
      }
      await hold();
    },
  },
];

const NETWORK_FAULTS: readonly Fault[] = [
  lasting(
    "cable",
    ({ host }) => host.cutOff(),
    ({ host }) => host.reconnect(),
  ),
  { name: "partition", play: (scene) => dropPackets(scene, 100, false) },
  { name: "one-way", play: (scene) => dropPackets(scene, 100, true) },
  { name: "loss", play: (scene) => dropPackets(scene, 5 + scene.random.integer(45), false) },
];

const DISK_FAULTS: readonly Fault[] = [
  lasting(
    "full-disk",
    ({ disk }) => disk.fill(),
    ({ disk }) => disk.free(),
  ),
  lasting(
    "read-only-disk",
    ({ disk }) => disk.fail(),
    async (machine) => {
      await machine.powerOff();
      await machine.powerOn();
    },
  ),
  {
    name: "lost-log",
    role: "manager",
    changesMembers: true,
    play: async ({ machine, hold }) => {
      await machine.end("SIGKILL");
      await machine.delete(/^raft(-\d+)?$/);
      await hold();
      await machine.start();
    },
  },
  {
    name: "lost-data",
    changesMembers: true,
    play: async (scene) => {
      const { swarm, machine, nodeId, hold, role } = scene;
      await machine.end("SIGKILL");
      await machine.delete(/./);
      await hold();
      await machine.start();
      await changeRole(scene, "worker");
      await removeNode(swarm, nodeId);
      await join(swarm, machine, role);
    },
  },
];

const OPERATIONS: readonly Fault[] = [
  {
    name: "promote",
    role: "worker",
    changesMembers: true,
    play: (scene) => changeRole(scene, "manager"),
  },
  {
    name: "demote",
    role: "manager",
    changesMembers: true,
    play: async (scene) => {
      await changeRole(scene, "worker");
      await scene.hold();
      if (scene.swarm.managers.length < MANAGERS_MIN) await changeRole(scene, "manager");
    },
  },
  {
    name: "leave",
    changesMembers: true,
    play: async (scene) => {
      const { swarm, machine, nodeId, hold, role } = scene;
      await changeRole(scene, "worker");
      await leave(swarm, machine, false);
      await hold();
      await removeNode(swarm, nodeId);
      await join(swarm, machine, role);
    },
  },
  {
    // The node is removed while it runs.
    name: "rejoin",
    changesMembers: true,
    play: async (scene) => {
      const { swarm, machine, nodeId, hold, role } = scene;
      await changeRole(scene, "worker");
      await removeNode(swarm, nodeId);
      await hold();
      await leave(swarm, machine, true);
      await join(swarm, machine, role);
    },
  },
  { name: "root-rotation", play: ({ swarm }) => rotateRoot(swarm) },
  // It is rarely turned on, because the campaign has no plain network afterwards.
  { name: "encryption", play: ({ swarm, random }) => setEncryption(swarm, random.chance(0.3)) },
  // The operator must have the key before a manager restarts.
  {
    name: "autolock",
    isFirst: true,
    play: ({ swarm, random }) => setAutolock(swarm, random.chance(0.7)),
  },
];

export const FAULTS: readonly Fault[] = [
  ...PROCESS_FAULTS,
  ...NETWORK_FAULTS,
  ...DISK_FAULTS,
  ...SHORTAGES,
  ...OPERATIONS,
  ...DATA_FAULTS,
  CLUSTER_FAULT,
  ...STANDBY_FAULTS,
  ...POINT_FAULTS,
  LOST_MOUNT,
  FILLING_DISK,
  NEW_ADDRESS,
  FIREWALL,
  { name: "outage", hasOwnRound: true, play: playOutage },
];
