import {
  type Annotations,
  DEFAULT_UPDATE_CONFIG,
  type Service,
  type ServiceSpec,
} from "@waggle/swarm-state";
import type { Stack, Task, View } from "@waggle/swarm-state";
import { executorFor, isPaused } from "@waggle/swarm-state/internal";
import { groupReplicas, isPresent } from "../replicas.ts";
import { mayStillRun } from "../task-predicates.ts";
import { clusterOfService, stackOf } from "./lookup.ts";
import { replicasOf } from "./recognise.ts";

/**
 * A member of a cluster that has no health check must run for this long before the next one is
 * replaced.
 */
const UNCHECKED_MEMBER_WAIT_MS = 15_000;
/**
 * How long the members of a cluster wait for one that their deployment adds, before they are
 * replaced without it.
 */
const NEW_MEMBER_WAIT_MS = 30_000;
/**
 * A member of a cluster counts this long after its node has returned. By then, the node has
 * reported a task that ended.
 */
const MEMBER_REPORT_WAIT_MS = 8_000;

/** A replica in a cluster. */
export interface ClusterMember {
  /** `SERVICE`, or `SERVICE.SLOT` if the service has several. */
  readonly name: string;
  readonly service: string;
  readonly live: readonly Task[];
  /** The member's running task. With a health check, a task runs once it is healthy. */
  readonly running: Task | undefined;
  /** From when another member may stop. `Infinity` while this one is missing. */
  readonly steadyAtMs: number;
}

/** All members of the service's cluster, including its own. Empty if it is in none. */
export function clusterMembers(view: View, service: Annotations): ClusterMember[] {
  const stack = stackOf(view, service);
  const names = clusterOfService(view, service)?.services ?? [];
  return stack === undefined ? [] : names.flatMap((name) => membersOfService(view, stack, name));
}

export function isMissing({ steadyAtMs }: ClusterMember): boolean {
  return steadyAtMs === Infinity;
}

/**
 * How long a member's task must run before it counts as stable. Without a health check, nothing
 * tells when it has rejoined.
 */
export function steadyAfterMs(spec: ServiceSpec): number {
  const { monitorMs, delayMs } = spec.update ?? DEFAULT_UPDATE_CONFIG;
  return Math.max(monitorMs, delayMs, hasHealthCheck(spec) ? 0 : UNCHECKED_MEMBER_WAIT_MS);
}

export function hasHealthCheck({ task }: ServiceSpec): boolean {
  return (task.container.healthCheck?.test[0] ?? "NONE") !== "NONE";
}

function membersOfService(view: View, stack: Stack, name: string): ClusterMember[] {
  const service = view.byName("service", name);
  const latestMs = newMemberDeadline(stack, name, service);
  const absent = { name, service: name, live: [], running: undefined, steadyAtMs: latestMs };
  if (service === undefined) return [absent];
  const tasks = [...view.tasksOfService(service.id)].filter(
    ({ desiredState }) => desiredState !== "remove",
  );
  const replicas = groupReplicas(service, tasks)
    .filter(isPresent)
    .sort((a, b) => a.slot - b.slot);
  const members = replicas.map(({ slot, live }) => {
    const running = live.find((task) => task.status.state === "running" && mayStillRun(view, task));
    return {
      name: replicas.length > 1 ? `${name}.${slot}` : name,
      service: name,
      live,
      running,
      steadyAtMs: running === undefined ? latestMs : steadyTime(view, service, running),
    };
  });
  // A replica has no task while its volume moves, or if the service was scaled to 0 manually.
  return members.length < Math.max(1, replicasOf(service.spec)) ? [...members, absent] : members;
}

/**
 * When a member's task counts as stable. The status of a task is only its node's last report. A
 * reboot, or the end of the Engine, shows there later.
 */
function steadyTime(view: View, { spec }: Service, task: Task): number {
  const node = view.get("node", task.nodeId);
  if (node?.status.state !== "ready" || isPaused(task.status)) return Infinity;
  if (
    node.description?.engine.executors.includes(executorFor(task.spec.container.image)) !== true
  ) {
    return Infinity;
  }
  const startMs = task.runningSinceMs ?? task.status.appliedAtMs;
  return Math.max(startMs + steadyAfterMs(spec), (node.returnedAtMs ?? 0) + MEMBER_REPORT_WAIT_MS);
}

/**
 * Until when to wait for a new member. One that the current deployment adds may be unable to start
 * before the others know it.
 */
function newMemberDeadline(stack: Stack, name: string, service: Service | undefined): number {
  const { state, createdAtMs: beganAtMs } = stack.deployment;
  const createdAtMs = service?.createdAtMs ?? beganAtMs;
  const hasRun = stack.progress.some((entry) => entry.name === name && entry.lastRanIn);
  const isNew = state === "deploying" && createdAtMs >= beganAtMs && !hasRun;
  return isNew ? createdAtMs + NEW_MEMBER_WAIT_MS : Infinity;
}
