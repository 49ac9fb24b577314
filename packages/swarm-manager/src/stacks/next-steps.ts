import { STACK_LABEL } from "@waggle/swarm-state";
import type {
  DeploymentFailure,
  NetworkSpec,
  Service,
  ServiceProgress,
  ServiceSpec,
  StackService,
  Task,
  View,
} from "@waggle/swarm-state";
import { isJob } from "../control/methods/service.ts";
import { durationText } from "../explain/words.ts";
import { mayStillRun } from "../planner/task-facts.ts";
import { FAILING_DEPENDENT_MS_MAX, FAILING_MS_MAX } from "./limits.ts";
import { membersOf } from "./members.ts";
import type { Rollout } from "./rollout.ts";
import { judge } from "./verdict.ts";

/** One thing that a deployment can do now. */
export type Step =
  | { readonly type: "create-network"; readonly spec: NetworkSpec }
  | { readonly type: "write"; readonly wanted: StackService }
  | { readonly type: "resume"; readonly service: Service }
  | { readonly type: "replace"; readonly name: string; readonly task: Task }
  /** With `before`, to make room for that service. */
  | { readonly type: "remove"; readonly service: Service; readonly before?: string }
  | { readonly type: "record"; readonly name: string; readonly change: Partial<ServiceProgress> }
  /** With `isFinal`, no rollback follows. */
  | {
      readonly type: "end";
      readonly failure?: DeploymentFailure | undefined;
      readonly isFinal?: true;
    };

/** By the leader's clock. */
export interface Times {
  readonly nowMs: number;
  readonly timeoutMs: number;
  /** No deadline ends before this time. */
  readonly graceUntilMs: number;
}

/** What a deployment does next, and when time alone can change that. */
export interface NextSteps {
  readonly steps: readonly Step[];
  readonly wakeAtMs: number;
}

/**
 * Networks come first. Then each service is written when its dependencies allow it, and watched until it is ready. Last,
 * services go that the revision does not have. It reads only the state, so any leader can continue.
 */
export function nextSteps(rollout: Rollout, times: Times): NextSteps {
  const { view, content, progress } = rollout;
  const now = (steps: readonly Step[]): NextSteps => ({ steps, wakeAtMs: Infinity });
  const entries = [...progress.values()];
  const removed = entries.find(({ serviceId }) => serviceId && !view.get("service", serviceId));
  // As by `docker stack rm`. A rollback would create again what the user has removed.
  if (removed !== undefined) {
    const failure = { service: removed.name, message: "it was removed during the deployment" };
    return now([{ type: "end", failure, isFinal: true }]);
  }
  const failed = entries.find(({ name, failure }) => failure && !rollout.isOptional(name));
  if (failed !== undefined && !rollout.isRollback)
    return now([{ type: "end", failure: failed.failure }]);
  const networks = content.networks.filter(({ name }) => !view.byName("network", name));
  if (networks.length > 0) return now(networks.map((spec) => ({ type: "create-network", spec })));
  const surplus = surplusServices(rollout);
  const open = entries.filter(({ state }) => state === "waiting" || state === "updating");
  if (open.length > 0) {
    const all = open.map((entry) => stepsOfService(rollout, times, entry, surplus));
    const wakeAtMs = Math.min(...all.map((each) => each.wakeAtMs));
    return { steps: all.flatMap(({ steps }) => steps), wakeAtMs };
  }
  if (surplus.length > 0) return now(surplus.map((service) => ({ type: "remove", service })));
  return now([{ type: "end", failure: failed?.failure }]);
}

/** The services of the stack that the revision does not have. A rollback writes no job, so none replaces a service. */
export function surplusServices({ view, name, services, isRollback }: Rollout): Service[] {
  return membersOf(view, "service", name).filter(({ spec }) => {
    const wanted = services.get(spec.name)?.spec;
    return wanted === undefined || (isRollback && isJob(wanted) && !isJob(spec));
  });
}

const WAIT: NextSteps = { steps: [], wakeAtMs: Infinity };

function stepsOfService(
  rollout: Rollout,
  times: Times,
  progress: ServiceProgress,
  surplus: readonly Service[],
): NextSteps {
  const wanted = rollout.services.get(progress.name);
  if (wanted === undefined) return WAIT;
  if (progress.state === "updating") return watch(rollout, times, progress, wanted);
  const { name, predecessors = [], sinceMs } = progress;
  if (rollout.isRollback && isJob(wanted.spec)) return record(name, { state: "ready" });
  if (rollout.awaitedBy(wanted) !== undefined) return WAIT;
  const inTheWay = predecessorsOf(rollout, wanted.spec, surplus);
  if (inTheWay.length > 0)
    return {
      ...WAIT,
      steps: inTheWay.map((service) => ({ type: "remove", service, before: name })),
    };
  if (!predecessors.some((id) => hasTaskLeft(rollout.view, id)))
    return { ...WAIT, steps: [{ type: "write", wanted }] };
  const wakeAtMs = Math.max(sinceMs + times.timeoutMs, times.graceUntilMs);
  if (wakeAtMs > times.nowMs) return { steps: [], wakeAtMs };
  const message = `the tasks that it replaces did not stop within ${durationText(times.timeoutMs)}`;
  return record(name, { state: "failed", failure: { service: name, message } });
}

function watch(
  rollout: Rollout,
  times: Times,
  progress: ServiceProgress,
  { dependsOn }: StackService,
): NextSteps {
  const { view } = rollout;
  const { name } = progress;
  const service = view.byName("service", name);
  const survey = rollout.survey(name);
  if (service === undefined || survey === undefined) return WAIT;
  const starting = dependsOn.filter(
    (other) => other.condition === "started" && rollout.hasNewTasks(other.service),
  );
  // While they start, their own deadlines apply.
  const patienceMs = starting.some((other) => !rollout.isMet(other.service, "healthy"))
    ? Infinity
    : starting.length > 0
      ? FAILING_DEPENDENT_MS_MAX
      : FAILING_MS_MAX;
  const verdict = judge({ ...times, view, service, survey, progress, patienceMs });
  if (verdict.type === "ready") return record(name, { state: "ready" });
  if (verdict.type === "resume") return { ...WAIT, steps: [{ type: "resume", service }] };
  if (verdict.type === "replace") return { ...WAIT, steps: [{ ...verdict, name }] };
  if (verdict.type === "failed") {
    const { message, taskId } = verdict;
    return record(name, { state: "failed", failure: { service: name, message, taskId } });
  }
  const failingSinceMs =
    patienceMs === Infinity ? survey.failures.at(-1)?.status.appliedAtMs : verdict.failingSinceMs;
  const { steps } =
    failingSinceMs === progress.failingSinceMs ? WAIT : record(name, { failingSinceMs });
  return { steps, wakeAtMs: verdict.untilMs };
}

function record(name: string, change: Partial<ServiceProgress>): NextSteps {
  return { ...WAIT, steps: [{ type: "record", name, change }] };
}

/**
 * Services that must be gone before this one is written: itself in another mode, since a mode cannot change, and those
 * that leave it a volume. Otherwise a renamed database would run twice on the same data.
 */
export function predecessorsOf(
  { view, name }: Rollout,
  spec: ServiceSpec,
  surplus: readonly Service[],
): Service[] {
  const volumes = volumesOf(spec);
  const found = surplus.filter((other) => volumesOf(other.spec).some((it) => volumes.includes(it)));
  const live = view.byName("service", spec.name);
  const isReplaced =
    live?.spec.labels[STACK_LABEL] === name && live.spec.mode.type !== spec.mode.type;
  return isReplaced ? [live, ...found] : found;
}

function volumesOf({ task }: ServiceSpec): string[] {
  const { mounts = [] } = task.container;
  return mounts
    .filter(({ type, source }) => type === "volume" && source)
    .map(({ source }) => source);
}

function hasTaskLeft(view: View, serviceId: string): boolean {
  for (const task of view.tasksOfService(serviceId)) if (mayStillRun(view, task)) return true;
  return false;
}
