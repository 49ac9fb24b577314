/**
 * Measures 500 agents that connect at the same time, with 5,000 tasks in their networks: the time
 * until all have received the network, the longest delay of the event loop, and the time until all
 * know that one of the tasks has died.
 *
 *   pnpm --filter @waggle/swarm-manager bench:sessions [SESSIONS] [TASKS]
 */
import { createDispatcher, createLeaderService } from "@waggle/swarm-manager";
import type { Clock } from "@waggle/swarm-manager";
import { createLocalProposer, createSwarmStore } from "@waggle/swarm-state";
import type {
  NetworkAddress,
  NodeDescription,
  ObjectDraft,
  SwarmObject,
  SwarmStore,
} from "@waggle/swarm-state";
import { network, networkTask } from "../test/support/network-samples.ts";
import { createIds, description, idOf, node, taskStatus } from "../test/support/samples.ts";
import { createCountingAgent } from "./counting-agent.ts";
import type { CountingAgent } from "./counting-agent.ts";
import { processorMs } from "./processor-time.ts";

const OBJECTS_PER_TRANSACTION = 500;
const DEATHS = 20;
const QUIET_MS = 200;

const clock: Clock = {
  now: () => performance.now(),
  setTimer: (delayMs, call) => {
    const timer = setTimeout(call, delayMs);
    return () => clearTimeout(timer);
  },
};

const [sessions = 500, tasks = 5_000] = process.argv.slice(2).map(Number);
const nodeName = (at: number): string => `n${at}x`;
const taskName = (at: number): string => `t${at}x`;
const descriptionOf = (at: number): NodeDescription => ({
  ...description(nodeName(at)),
  address: `10.1.${at >> 8}.${at & 255}:4000`,
});

/** Unique in both networks. */
function addressesOf(holder: number): NetworkAddress[] {
  const end = `${holder >> 8}.${holder & 255}`;
  return [
    { networkId: idOf("ingress"), address: `10.20.${end}` },
    { networkId: idOf("front"), address: `10.21.${end}` },
  ];
}

async function openSwarm(): Promise<SwarmStore> {
  const proposer = createLocalProposer();
  const store = createSwarmStore({ proposer, now: () => Date.now() });
  proposer.bind((index, data) => store.apply(index, data));
  store.startLeading();
  const objects: ObjectDraft<SwarmObject>[] = [network("ingress"), network("front")];
  for (let at = 0; at < sessions; at++) {
    objects.push({
      ...node(nodeName(at), { description: descriptionOf(at) }),
      addresses: addressesOf(at),
    });
  }
  for (let at = 0; at < tasks; at++) {
    const task = networkTask(taskName(at), nodeName(at % sessions), { last: 1, networks: [] });
    objects.push({ ...task, addresses: addressesOf(sessions + at) });
  }
  for (let at = 0; at < objects.length; at += OBJECTS_PER_TRANSACTION) {
    await store.update((tx) => {
      for (const object of objects.slice(at, at + OBJECTS_PER_TRANSACTION)) {
        tx.create<SwarmObject>(object);
      }
    });
  }
  return store;
}

/** Runs `work`. Returns its CPU time, and the longest delay of a timer in CPU time. */
async function measure(work: () => Promise<unknown>): Promise<string> {
  const startMs = performance.now();
  const startProcessorMs = processorMs();
  let longestMs = 0;
  let lastMs = startProcessorMs;
  const timer = setInterval(() => {
    const nowMs = processorMs();
    longestMs = Math.max(longestMs, nowMs - lastMs);
    lastMs = nowMs;
  }, 1);
  await work();
  clearInterval(timer);
  const elapsed = `${(performance.now() - startMs).toFixed(0)} ms`;
  const used = `${(processorMs() - startProcessorMs).toFixed(0)} ms of processor time`;
  return `${elapsed}, ${used}, event loop held for at most ${longestMs.toFixed(0)} ms`;
}

const quiet = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, QUIET_MS));

/** The agent of the task's node reports its end. Returns the time until the last agent knows it. */
async function die(agents: readonly CountingAgent[], at: number): Promise<number> {
  const taskId = idOf(taskName(at));
  const heard = Promise.all(agents.map((agent) => agent.hearsOf(taskId)));
  const startMs = performance.now();
  const statuses = [{ taskId, status: taskStatus("failed") }];
  agents[at % sessions]?.say({ type: "status", sequence: at + 1, statuses });
  return Math.max(...(await heard)) - startMs;
}

const store = await openSwarm();
const observer = { sessionOpened: () => undefined, sessionClosed: () => undefined };
const dispatcher = createDispatcher({
  managerId: idOf("m1"),
  store,
  barrier: () => Promise.resolve(),
  leader: createLeaderService({
    store,
    sessions: { ...observer, sessionsAnnounced: () => undefined, sessionsLate: () => undefined },
    now: () => Date.now(),
  }),
  managers: () => [],
  newId: createIds(),
  clock,
});
const agents = Array.from({ length: sessions }, () => createCountingAgent());
const opening = await measure(async () => {
  for (const [at, agent] of agents.entries()) {
    // Each agent has its own connection, so its events are handled separately.
    await new Promise((resolve) => setImmediate(resolve));
    dispatcher.accept(agent.channel);
    agent.say({ type: "hello", nodeId: idOf(nodeName(at)), description: descriptionOf(at) });
  }
  await Promise.all(agents.map(({ complete }) => complete));
});
console.log(`${sessions} sessions open at once, ${tasks} tasks in their networks: ${opening}`);
const megabytes = agents.reduce((sum, { bytes }) => sum + bytes, 0) / 1e6;
console.log(`${megabytes.toFixed(0)} MB sent`);

await quiet();
const latencies: number[] = [];
const deaths = await measure(async () => {
  for (let at = 0; at < DEATHS; at++) {
    latencies.push(await die(agents, at));
    await quiet();
  }
});
latencies.sort((a, b) => a - b);
const [middle, worst] = [latencies[DEATHS >> 1] ?? 0, latencies.at(-1) ?? 0];
console.log(
  `a task dies, from the report to the last session: ${middle.toFixed(0)} ms, at most ${worst.toFixed(0)} ms`,
);
console.log(`${DEATHS} such deaths and the pauses between them: ${deaths}`);
process.exit();
