import { setTimeout as sleep } from "node:timers/promises";
import { waitUntil } from "@waggle/local-swarm/testing";
import type { Site } from "./site.ts";

/** Something that happens to a service with four replicas. */
export interface TrafficEvent {
  readonly name: string;
  /** A kill loses requests. It returns its moment, in Unix milliseconds. */
  readonly run: (site: Site) => Promise<number | undefined>;
  /** Whether it is part of a quick run, which has only two nodes. */
  readonly isQuick?: boolean;
}

export const EVENTS: readonly TrafficEvent[] = [
  { name: "update, stop-first", run: (site) => update(site, "stop-first") },
  { name: "update, start-first", run: (site) => update(site, "start-first"), isQuick: true },
  { name: "drain", run: drain },
  { name: "scale from 4 to 1, and back", run: scale },
  { name: "restart of the clients' node", run: (site) => restart(site, "h2") },
  { name: "restart of a worker", run: (site) => restart(site, "h4") },
  { name: "change of leader", run: changeLeader },
  { name: "host paused for 3 s", run: pause },
  { name: "task killed", run: killTask },
  { name: "host killed", run: killHost },
];

async function update(site: Site, order: string): Promise<undefined> {
  const old = new Set((await site.settled(4)).map(({ ID }) => ID));
  await site.docker(`service update --detach --force --update-order ${order} web`);
  await site.settled(4, ({ ID }) => !old.has(ID));
}

async function drain(site: Site): Promise<undefined> {
  const { NodeID: drained } = (await site.settled(4))[0]!;
  await site.docker(`node update --availability drain ${drained}`);
  await site.settled(4, ({ NodeID }) => NodeID !== drained);
  await site.docker(`node update --availability active ${drained}`);
}

/** Afterwards, each node has a task. */
async function scale(site: Site): Promise<undefined> {
  for (const replicas of [1, 4]) {
    await site.docker(`service scale --detach web=${replicas}`);
    await site.settled(replicas);
  }
}

async function restart(site: Site, name: string): Promise<undefined> {
  const node = site.node(name);
  node.signal("SIGKILL");
  await node.exited();
  await node.start();
  // It takes over its networks when it has a session.
  await sleep(3_000);
  await site.settled(4);
}

async function changeLeader(site: Site): Promise<undefined> {
  const nodes = await site.docker("node ls --format {{.Hostname}}:{{.ManagerStatus}}");
  await restart(site, /(\w+):Leader/.exec(nodes)![1]!);
}

async function pause(site: Site): Promise<undefined> {
  await scale(site);
  const tasks = await site.settled(4);
  const nodeId = await site.docker("node inspect --format {{.ID}} h4");
  const local = tasks.filter(({ NodeID }) => NodeID === nodeId);
  const pids = [site.node("h4").pid!, ...local.map(({ Status }) => Status.ContainerStatus!.PID)];
  for (const pid of pids) process.kill(pid, "SIGSTOP");
  await sleep(3_000);
  for (const pid of pids) process.kill(pid, "SIGCONT");
  await sleep(3_000);
  const kept = (await site.settled(4)).filter((task) => tasks.some(({ ID }) => ID === task.ID));
  if (kept.length < tasks.length) throw new Error("the paused host lost its task");
}

async function killTask(site: Site): Promise<number> {
  const killed = (await site.settled(4))[0]!;
  const killedMs = Date.now();
  process.kill(killed.Status.ContainerStatus!.PID, "SIGKILL");
  await site.settled(4, ({ ID }) => ID !== killed.ID);
  return killedMs;
}

async function killHost(site: Site): Promise<number> {
  const nodeId = await site.docker("node inspect --format {{.ID}} h4");
  if (!(await site.settled(4)).some(({ NodeID }) => NodeID === nodeId)) {
    throw new Error("the host that is killed has no task");
  }
  const killedMs = Date.now();
  await site.hosts.get("h4").crash();
  const isDown = async () => (await site.docker("node ls")).includes("Down") || undefined;
  await waitUntil("h4 to be down", isDown, { pollMs: 500 });
  return killedMs;
}
