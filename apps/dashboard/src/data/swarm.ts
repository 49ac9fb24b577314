// The state of the swarm as the page knows it. `apply.ts` writes it.
import { computed, signal } from "@preact/signals";
import { compareNames } from "../format.ts";
import { ENDED_TASKS_MAX } from "../limits.ts";
import type {
  NodeRow,
  Server,
  ServiceRow,
  StackRow,
  TaskRow,
} from "@waggle/node/internal/dashboard";
import { nowMs } from "./clock.ts";
import { TaskGroups } from "./task-groups.ts";

/** Time that a task must run after repeated restarts, until it counts as healthy. */
const STABLE_AFTER_MS = 30_000;

export const server = signal<Server | undefined>(undefined);
/** Whether the whole state has arrived once. */
export const isLoaded = signal(false);
/** Empty while there is no leader. */
export const leaderId = signal("");
export const nodes = signal<ReadonlyMap<string, NodeRow>>(new Map());
export const services = signal<ReadonlyMap<string, ServiceRow>>(new Map());
export const stacks = signal<ReadonlyMap<string, StackRow>>(new Map());
/** Includes ended tasks while they fade. Tasks without a node have the key "". */
export const tasksByNode = new TaskGroups();
/** Tasks that have not ended. */
export const tasksByService = new TaskGroups();
/** Tasks that ended while the page was open. */
export const endedByService = new TaskGroups(ENDED_TASKS_MAX);

/** Managers first, then by name. */
export const sortedNodes = computed(() =>
  [...nodes.value.values()].sort(
    (a, b) => Number(b.isManager) - Number(a.isManager) || compareNames(a.name, b.name),
  ),
);

export const sortedServices = computed(() =>
  [...services.value.values()].sort((a, b) => compareNames(a.name, b.name)),
);

export function nodeName(id: string): string {
  return nodes.value.get(id)?.name ?? id;
}

export function roleOf({ id, isManager }: NodeRow): string {
  if (!isManager) return "worker";
  return id === leaderId.value ? "leader" : "manager";
}

/**
 * Returns a node's display status: its state, unless a problem or its availability matters more.
 */
export function nodeDisplayStatus({ state, availability, problems }: NodeRow): string {
  if (state !== "ready") return state;
  if (problems !== undefined) return "impaired";
  return availability === "active" ? state : availability;
}

/** Returns a service's name without subscribing to changes, since names never change. */
export function serviceName(id: string): string {
  return services.peek().get(id)?.name ?? "removed";
}

/** Strips the stack prefix: `shop_api` becomes `api`. */
export function shortName(name: string, stack: string): string {
  return stack !== "" && name.startsWith(`${stack}_`) ? name.slice(stack.length + 1) : name;
}

export function isJob({ mode }: ServiceRow): boolean {
  return mode.endsWith("-job");
}

export function taskName({ serviceId, replica }: Pick<TaskRow, "serviceId" | "replica">): string {
  const name = serviceName(serviceId);
  return replica === undefined ? name : `${name}.${replica}`;
}

export function compareTasks(a: TaskRow, b: TaskRow): number {
  if (a.serviceId === b.serviceId) return (a.replica ?? 0) - (b.replica ?? 0);
  return compareNames(serviceName(a.serviceId), serviceName(b.serviceId));
}

export function isWanted({ desired, hasEnded }: TaskRow): boolean {
  return !hasEnded && (desired === "running" || desired === "ready");
}

export function isRunning(task: TaskRow): boolean {
  return task.state === "running" && isWanted(task);
}

/**
 * Whether a task is in a crash loop: it is waiting to replace a task that exited, or has run only
 * briefly after several exits.
 */
export function isCrashing(task: TaskRow): boolean {
  const { restarts = 0, state, atMs } = task;
  if (restarts === 0 || !isWanted(task)) return false;
  return state !== "running" || (restarts > 1 && nowMs.value - atMs < STABLE_AFTER_MS);
}

export type Phase = "starting" | "crashing" | "running" | "stopping" | "ended" | "failed";

export function phaseOf(task: TaskRow): Phase {
  if (task.state === "failed" || task.state === "rejected") return "failed";
  if (task.hasEnded) return "ended";
  if (!isWanted(task)) return "stopping";
  if (isCrashing(task)) return "crashing";
  return task.state === "running" ? "running" : "starting";
}

/**
 * Returns a task's display state. A node that is down cannot report that its tasks have stopped.
 */
export function stateOf(task: TaskRow): string {
  const phase = phaseOf(task);
  if (phase === "crashing") return task.state === "running" ? "unstable" : "restarting";
  // Show `ready` as "waiting", because such a task is not running yet.
  if (phase !== "stopping") return task.state === "ready" ? "waiting" : task.state;
  return nodes.value.get(task.nodeId)?.state === "down" ? "lost" : "stopping";
}

/** How many tasks of the service run, and how many should. */
export function replicasOf(service: ServiceRow): { running: number; wanted: number } {
  const wanted = tasksByService.list(service.id).filter(isWanted);
  return { running: wanted.filter(isRunning).length, wanted: service.replicas ?? wanted.length };
}
