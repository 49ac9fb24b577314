// How long a deployment accepts failures of new tasks. Many applications exit until their database
// responds, and a first start can be long. But a broken update must be rolled back soon.
import type { Service, Task, View } from "@waggle/swarm-state";
import {
  followsCompose,
  mayComplete,
  taskReasonOf,
  wasInterrupted,
} from "@waggle/swarm-state/internal";
import { isJob } from "../../control/methods/service.ts";
import { hasHealthCheck } from "../../planner/clusters/members.ts";
import { hadToLeaveNode } from "../../planner/restart-policy.ts";
import { dependenciesOf } from "../../rules/stack-members.ts";
import { FAILING_DEPENDENT_MS_MAX, FAILING_MS_MAX, UNHEALTHY_UPDATE_MS_MAX } from "./limits.ts";
import type { Rollout } from "./rollout.ts";

/** Exit codes of a command that does not exist, cannot be run, or needs another processor. */
const NOT_STARTED: readonly (number | undefined)[] = [126, 127, 132];

/** The exit code after SIGKILL, such as from the OOM killer. */
const KILLED = 137;

/** How long the tasks of a service may keep failing. */
export interface FailureGracePeriod {
  /**
   * The grace period. `Infinity` while a dependency is not up, in which case that dependency's
   * deadline applies.
   */
  readonly ms: number;
  /** A service that it may be waiting for until the deployment's timeout. */
  readonly awaits?: string;
}

export function failureGracePeriodOf(
  rollout: Rollout,
  name: string,
  timeoutMs: number,
): FailureGracePeriod {
  const failure = rollout.taskSummary(name)?.failures.at(-1);
  if (failure === undefined || !mayHaveMissedDependency(failure)) return { ms: FAILING_MS_MAX };
  const { services } = rollout.content;
  const needed = dependenciesOf(services, name);
  const isStarting = (other: string): boolean =>
    rollout.hasNewTasks(other) && !isJobIn(rollout, other);
  const starting = [...needed].filter(isStarting);
  if (starting.some((other) => !rollout.isMet(other, "healthy"))) return { ms: Infinity };
  const isFirst = rollout.isFirstStart(name);
  // On a first start, consider all starting services, because many Compose files omit `depends_on`.
  const others = isFirst ? [...rollout.services.keys()].filter(isStarting) : starting;
  // Only a health check tells when a service accepts requests.
  const unchecked = others.filter((other) => {
    const spec = rollout.services.get(other)?.spec;
    return other !== name && (spec === undefined || !hasHealthCheck(spec));
  });
  const awaits = unchecked.find(
    (other) => rollout.isFirstStart(other) && !dependenciesOf(services, other).has(name),
  );
  if (awaits !== undefined && !wasKilled(failure)) return { ms: timeoutMs, awaits };
  const isDoubtful = (other: string): boolean =>
    unchecked.includes(other) || rollout.isFirstStart(other);
  // It may also wait for a database outside of the stack.
  const mayRecover =
    (isFirst && isServer(failure)) ||
    starting.some(isDoubtful) ||
    [...needed].some((other) => wasDependencyInterrupted(rollout, other, name));
  return { ms: mayRecover ? FAILING_DEPENDENT_MS_MAX : FAILING_MS_MAX };
}

function isServer({ service, jobIteration }: Task): boolean {
  return followsCompose(service) && !mayComplete(service) && jobIteration === undefined;
}

/**
 * Whether the task's program actually started, and so may have failed only because another service
 * was not up yet.
 */
function mayHaveMissedDependency({ status }: Task): boolean {
  if (status.state === "rejected" || taskReasonOf(status) === "not-started") return false;
  return !NOT_STARTED.includes(status.container?.exitCode);
}

function wasKilled({ status }: Task): boolean {
  return taskReasonOf(status) === "non-zero-exit" && status.container?.exitCode === KILLED;
}

/**
 * Whether a task of the dependency `needed` was interrupted, or had to leave its node, since the
 * deployment wrote the service `name`.
 */
function wasDependencyInterrupted(
  { view, progress }: Rollout,
  needed: string,
  name: string,
): boolean {
  const { sinceMs = Infinity } = progress.get(name) ?? {};
  return [...view.tasksOfService(view.byName("service", needed)?.id ?? "")].some(
    (task) => task.updatedAtMs >= sinceMs && (wasInterrupted(task) || hadToLeaveNode(task)),
  );
}

function isJobIn({ services }: Rollout, name: string): boolean {
  const spec = services.get(name)?.spec;
  return spec !== undefined && isJob(spec);
}

/** The deadline of an update whose new task has been unhealthy from its start. */
export function unhealthyUntilMs(view: View, service: Service, task: Task): number {
  return unhealthySinceMs(view, service, task) + UNHEALTHY_UPDATE_MS_MAX;
}

/**
 * From when it counts that a new task is unhealthy. It first gets the time that earlier tasks of
 * its replica needed for their start.
 */
export function unhealthySinceMs(view: View, { specVersion }: Service, task: Task): number {
  let usualMs = 0;
  for (const { status, runningSinceMs, createdAtMs, ...earlier } of view.tasksOfReplica(task)) {
    const upAtMs = runningSinceMs ?? (status.state === "complete" ? status.appliedAtMs : 0);
    if (earlier.specVersion !== specVersion) usualMs = Math.max(usualMs, upAtMs - createdAtMs);
  }
  return Math.max(task.status.appliedAtMs, task.createdAtMs + usualMs);
}
