import type {
  DeploymentFailure,
  NetworkSpec,
  Service,
  ServiceProgress,
  StackService,
  Task,
} from "@waggle/swarm-state";
import { taskReasonOf } from "@waggle/swarm-state/internal";
import type { ClusterMember } from "../../planner/clusters/members.ts";
import { durationText } from "../../rules/format.ts";
import { awaitedMember, toleratesLostReplicas } from "./cluster-rollout.ts";
import { Handover, surplusServices } from "./handover.ts";
import { failureGracePeriodOf, unhealthySinceMs } from "./failure-grace-period.ts";
import { isSkippedByRollback } from "./lost-runs.ts";
import { outageUntilMs } from "./recovery/outages.ts";
import type { Rollout } from "./rollout.ts";
import {
  hasServerErrors,
  serverErrorsEndAtMs,
  startPeriodsEndAtMs,
} from "./server-errors/verdict.ts";
import { assessService, type DeploymentTimes } from "./service-health.ts";

/** One thing that a deployment can do now. */
export type DeploymentStep =
  | { readonly type: "create-network"; readonly spec: NetworkSpec }
  | { readonly type: "write"; readonly wanted: StackService }
  | { readonly type: "resume"; readonly service: Service }
  | { readonly type: "replace"; readonly name: string; readonly task: Task }
  | { readonly type: "remove"; readonly service: Service }
  | { readonly type: "record"; readonly name: string; readonly change: Partial<ServiceProgress> }
  /** With `isFinal`, no rollback follows. */
  | {
      readonly type: "end";
      readonly failure?: DeploymentFailure | undefined;
      /** Skips the rollback that would follow the failure. */
      readonly isFinal?: true;
    };

/** The next steps of a deployment, and when to reevaluate them if the state does not change. */
export interface NextSteps {
  readonly steps: readonly DeploymentStep[];
  readonly wakeAtMs: number;
}

/** Whether a further rollback gives the service another image, if it fails in this one. */
type HasOtherImage = (name: string) => boolean;

const WAIT = immediately([]);

/**
 * Computes a deployment's next steps. Networks come first. Then each service is written when its
 * dependencies allow it, and watched until it is ready. Last, services that the revision lacks are
 * removed. It reads only the state, so any leader can continue.
 */
export function nextSteps(
  rollout: Rollout,
  times: DeploymentTimes,
  hasOtherImage: HasOtherImage,
): NextSteps {
  const { view, content, progress } = rollout;
  const entries = [...progress.values()];
  const removed = entries.find(({ serviceId }) => serviceId && !view.get("service", serviceId));
  // A service was removed, for example by `docker stack rm`. A rollback would create again what the
  // user has removed.
  if (removed !== undefined) {
    const failure = { service: removed.name, message: "it was removed during the deployment" };
    return immediately([{ type: "end", failure, isFinal: true }]);
  }
  const failed = entries.find(
    ({ name, failure }) => failure && (!rollout.isOptional(name) || hasServerErrors(rollout, name)),
  );
  if (failed !== undefined && !rollout.isRollback) {
    return immediately([{ type: "end", failure: failed.failure }]);
  }
  // End this rollback now, so that the next one tries the service's other image. Waiting for its
  // dependents to fail too would prolong the outage.
  const recoverable = entries.find(({ name, failure }) => failure && hasOtherImage(name));
  if (recoverable !== undefined) {
    return immediately([{ type: "end", failure: recoverable.failure }]);
  }
  const networks = content.networks
    .filter(({ name }) => !view.byName("network", name))
    .map((spec): DeploymentStep => ({ type: "create-network", spec }));
  // A rollback creates each network with its first service, so that a refused one delays no other.
  if (networks.length > 0 && !rollout.isRollback) return immediately(networks);
  const open = entries.filter(({ state }) => state === "waiting" || state === "updating");
  if (open.length > 0) {
    const handover = new Handover(rollout);
    const all = open.map((entry) =>
      entry.state === "updating"
        ? stepsOfUpdating(rollout, times, entry, hasOtherImage)
        : stepsOfWaiting(rollout, times, entry, handover),
    );
    const steps = all.flatMap((each) => each.steps);
    // The other steps may be about a service that these remove.
    const removals = steps.filter(({ type }) => type === "remove");
    if (removals.length > 0) return immediately(removals);
    return { steps, wakeAtMs: Math.min(...all.map(({ wakeAtMs }) => wakeAtMs)) };
  }
  const surplus = surplusServices(rollout);
  if (surplus.length > 0) return remove(surplus);
  if (networks.length > 0 && failed === undefined) return immediately(networks);
  return immediately([{ type: "end", failure: failed?.failure }]);
}

function stepsOfWaiting(
  rollout: Rollout,
  times: DeploymentTimes,
  progress: ServiceProgress,
  handover: Handover,
): NextSteps {
  const wanted = rollout.services.get(progress.name);
  if (wanted === undefined) return WAIT;
  const { name, obstacle, retryAtMs = 0, sinceMs } = progress;
  const mustWait = rollout.awaitedBy(wanted) !== undefined;
  if (isSkippedByRollback(rollout, wanted)) {
    // A service may depend on its restarting database only through this job.
    return mustWait && rollout.restoresData ? WAIT : record(name, { state: "ready" });
  }
  if (mustWait) return WAIT;
  const member = awaitedMember(rollout, wanted);
  if (member !== undefined && member.steadyAtMs > times.nowMs) {
    return waitForMember(rollout, times, name, member);
  }
  const conflicting = handover.servicesToRemove(wanted.spec);
  if (conflicting.length > 0) return remove(conflicting);
  const writeAtMs = handover.hasOldTasks(wanted.spec) ? Infinity : retryAtMs;
  if (writeAtMs <= times.nowMs) return immediately([{ type: "write", wanted }]);
  if (obstacle === undefined) {
    return record(name, { obstacle: "the tasks that it replaces still run" });
  }
  const lateAtMs = Math.max(sinceMs + times.timeoutMs, times.graceUntilMs);
  if (lateAtMs > times.nowMs) return { steps: [], wakeAtMs: Math.min(writeAtMs, lateAtMs) };
  const message = `it waited for ${durationText(times.timeoutMs)}: ${obstacle}`;
  return record(name, { state: "failed", failure: { service: name, message } });
}

function waitForMember(
  { progress }: Rollout,
  { nowMs, timeoutMs, graceUntilMs }: DeploymentTimes,
  name: string,
  member: ClusterMember,
): NextSteps {
  const entries = [...progress.values()];
  // A service that is being updated has its own deadline.
  const lateAtMs = entries.some(({ state }) => state === "updating")
    ? Infinity
    : Math.max(graceUntilMs, ...entries.map(({ sinceMs }) => sinceMs + timeoutMs));
  if (lateAtMs > nowMs) return { steps: [], wakeAtMs: Math.min(member.steadyAtMs, lateAtMs) };
  const message = `it was not replaced, because ${member.name} of its cluster was not ready for ${durationText(timeoutMs)}`;
  return record(name, { state: "failed", failure: { service: name, message } });
}

function stepsOfUpdating(
  rollout: Rollout,
  times: DeploymentTimes,
  progress: ServiceProgress,
  hasOtherImage: HasOtherImage,
): NextSteps {
  const { view } = rollout;
  const { name } = progress;
  const service = view.byName("service", name);
  const summary = rollout.taskSummary(name);
  if (service === undefined || summary === undefined) return WAIT;
  if (toleratesLostReplicas(rollout, name)) return record(name, { state: "ready" });
  const { ms: failureGraceMs } = failureGracePeriodOf(rollout, name, times.timeoutMs);
  // After a first start, and after most rollbacks, there is nothing to return to.
  const isUpdate = rollout.isRollback ? hasOtherImage(name) : !rollout.isFirstStart(name);
  const verdict = assessService({
    ...times,
    view,
    service,
    summary,
    progress,
    failureGraceMs,
    isUpdate,
    serverErrorsEndAtMs: (task) =>
      serverErrorsEndAtMs(rollout, times, {
        name,
        // The task's node has waited for its own start period.
        sinceMs: Math.max(
          unhealthySinceMs(view, service, task),
          startPeriodsEndAtMs(rollout, name),
        ),
        isUnavailable: taskReasonOf(task.status) === "unavailable-start",
      }),
  });
  if (verdict.type === "ready") return record(name, { state: "ready" });
  if (verdict.type === "resume") return immediately([{ type: "resume", service }]);
  if (verdict.type === "replace") return immediately([{ ...verdict, name }]);
  if (verdict.type === "failed") {
    // No other revision is left to try, and the service starts again after the outage.
    const excusedUntilMs = rollout.isRollback && !isUpdate ? outageUntilMs(view, service) : 0;
    const waitUntilMs = Math.min(excusedUntilMs, progress.sinceMs + times.timeoutMs);
    if (times.nowMs < waitUntilMs) return { steps: [], wakeAtMs: waitUntilMs };
    const { message, taskId } = verdict;
    return record(name, { state: "failed", failure: { service: name, message, taskId } });
  }
  const failingSinceMs =
    failureGraceMs === Infinity
      ? summary.failures.at(-1)?.status.appliedAtMs
      : verdict.failingSinceMs;
  const { steps } =
    failingSinceMs === progress.failingSinceMs ? WAIT : record(name, { failingSinceMs });
  return { steps, wakeAtMs: verdict.untilMs };
}

function record(name: string, change: Partial<ServiceProgress>): NextSteps {
  return immediately([{ type: "record", name, change }]);
}

function remove(services: readonly Service[]): NextSteps {
  return immediately(services.map((service) => ({ type: "remove", service })));
}

function immediately(steps: readonly DeploymentStep[]): NextSteps {
  return { steps, wakeAtMs: Infinity };
}
