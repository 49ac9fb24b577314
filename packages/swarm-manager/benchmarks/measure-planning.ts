import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { measureLists } from "./measure-lists.ts";
import type { ListFigures } from "./measure-lists.ts";
import { measureRestore } from "./measure-restore.ts";
import { watchEventLoop } from "./processor-time.ts";
import { PlanningSwarm } from "./planning-swarm.ts";
import type { PlanningTime } from "./planning-swarm.ts";

/** Times in milliseconds. */
export interface PlanningFigures {
  readonly tasks: number;
  readonly tasksPerService: number;
  /** From the creation of the services until all tasks have a node. */
  readonly placedMs: number;
  /** Until all statuses of the tasks are stored. */
  readonly reportedMs: number;
  readonly bytesPerTask: number;
  /** CPU time of the planners per change. */
  readonly oneReplicaMore: PlanningTime;
  readonly oneReplicaLess: PlanningTime;
  readonly oneTaskFailed: PlanningTime;
  /** A node with a hundred tasks. */
  readonly oneNodeDrained: PlanningTime;
  readonly lists: ListFigures;
  /** Longest time for which a planner or a write held the event loop, in CPU time. */
  readonly longestHoldMs: number;
  /** Longest pause while another manager restores a snapshot of the state, in CPU time. */
  readonly restorePauseMs: number;
}

/** Repetitions of the small changes. The mean counts, because the CPU clock is coarse. */
const ROUNDS = 20;
const TASKS_PER_NODE = 100;

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

/** Fills a swarm with tasks, and measures what it costs its leader to plan. */
export async function measurePlanning(
  tasks: number,
  { tasksPerService }: { readonly tasksPerService: number },
): Promise<PlanningFigures> {
  const swarm = new PlanningSwarm();
  swarm.start();
  await swarm.addNodes(Math.max(10, tasks / TASKS_PER_NODE));
  await swarm.quiet();
  const bytesBefore = usedBytes();
  let stopWatching = watchEventLoop();

  const startedAtMs = performance.now();
  const services = await swarm.createServices(tasks / tasksPerService, tasksPerService);
  const placedMs = performance.now() - startedAtMs;
  const reportingSinceMs = performance.now();
  await swarm.startTasks();
  const reportedMs = performance.now() - reportingSinceMs;
  await swarm.quiet();
  // Measuring the memory forces a full garbage collection, which is no pause of the planners.
  const fillingHoldMs = stopWatching();
  const bytesPerTask = (usedBytes() - bytesBefore) / tasks;
  const lists = await measureLists(swarm.store);
  stopWatching = watchEventLoop();

  const stopAgents = swarm.followAssignments();
  const meanOf = async (change: (round: number) => Promise<void>): Promise<PlanningTime> => {
    await swarm.quiet();
    swarm.readTime();
    for (let round = 0; round < ROUNDS; round++) await change(round);
    await swarm.quiet();
    const { sum, longest } = swarm.readTime();
    return { sum: sum / ROUNDS, longest };
  };
  const last = services.at(-1) ?? "";
  const oneReplicaMore = await meanOf(() => addReplica(swarm, last));
  const oneReplicaLess = await meanOf(() => removeReplica(swarm, last));
  const oneTaskFailed = await meanOf((round) => failTask(swarm, round));
  const oneNodeDrained = await meanOf((round) => drainNode(swarm, round));
  stopAgents();
  const longestHoldMs = Math.max(fillingHoldMs, stopWatching());
  await swarm.stop();
  return {
    ...{ tasks, tasksPerService, placedMs, reportedMs, bytesPerTask, longestHoldMs },
    ...{ oneReplicaMore, oneReplicaLess, oneTaskFailed, oneNodeDrained, lists },
    restorePauseMs: await measureRestore(swarm.store),
  };
}

function addReplica(swarm: PlanningSwarm, serviceId: string): Promise<void> {
  return swarm.changeAndRun(1, () => scale(swarm, serviceId, 1));
}

async function removeReplica(swarm: PlanningSwarm, serviceId: string): Promise<void> {
  const deleted = new Promise<void>((resolve) => {
    const unsubscribe = swarm.store.subscribe(({ changes }) => {
      if (!changes.some(({ type }) => type === "delete")) return;
      unsubscribe();
      resolve();
    });
  });
  await scale(swarm, serviceId, -1);
  await deleted;
}

function scale({ store }: PlanningSwarm, serviceId: string, change: number): Promise<void> {
  return store.update((tx) => {
    const service = tx.get("service", serviceId)!;
    const { mode } = service.spec;
    const replicas = mode.type === "replicated" ? mode.replicas + change : 0;
    tx.update({ ...service, spec: { ...service.spec, mode: { type: "replicated", replicas } } });
  });
}

/** The restart delay is not waited for: only the planning counts. */
async function failTask(swarm: PlanningSwarm, round: number): Promise<void> {
  const { store } = swarm;
  let at = 0;
  for (const task of store.view().list("task")) {
    if (at++ === round) {
      await store.update((tx) =>
        tx.update({ ...task, status: { ...task.status, state: "failed" } }),
      );
      return;
    }
  }
}

/** Afterwards the node is active again, so that the next one is replaced as easily. */
async function drainNode(swarm: PlanningSwarm, round: number): Promise<void> {
  const { store } = swarm;
  const node = [...store.view().list("node")][round % store.view().count("node")]!;
  const setAvailability = (availability: "drain" | "active"): Promise<void> =>
    store.update((tx) => {
      const { spec, ...rest } = tx.get("node", node.id)!;
      tx.update({ ...rest, spec: { ...spec, availability } });
    });
  const live = [...store.view().tasksOfNode(node.id)].filter(
    ({ desiredState, status }) => desiredState === "running" && status.state === "running",
  );
  await swarm.changeAndRun(live.length, () => setAvailability("drain"));
  await setAvailability("active");
}

function usedBytes(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed;
}
