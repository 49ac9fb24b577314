import type {
  Deployment,
  Service,
  ServiceProgress,
  Stack,
  StackDependency,
  View,
} from "@waggle/swarm-state";
import { isJob } from "../../control/methods/service.ts";
import { deploymentsOf, lastGoodOf, membersOf } from "../../rules/stack-members.ts";
import { durationText, errorText } from "../../rules/format.ts";
import type { StackServiceStatus, StackView } from "./api.ts";
import { awaitedMember, toleratesLostReplicas, waitText } from "./cluster-rollout.ts";
import { dataWaitText } from "./data-steps.ts";
import { awaitedJobs } from "./earlier-jobs.ts";
import { failureGracePeriodOf } from "./failure-grace-period.ts";
import { isSkippedByRollback, unreachableText } from "./lost-runs.ts";
import { Rollout } from "./rollout.ts";
import { dependentsIn } from "./stop-order.ts";
import { hasReached, progressText, type TaskSummary } from "./task-summary.ts";

const CONDITIONS: Readonly<Record<StackDependency["condition"], string>> = {
  started: "has started",
  healthy: "is healthy",
  completed: "has completed",
};

export function stackView(view: View, stack: Stack): StackView {
  const { id, name, createdAtMs, updatedAtMs, deployment, progress } = stack;
  const lastGood = lastGoodOf(deploymentsOf(stack))?.number;
  const common = { id, name, createdAtMs, updatedAtMs, deployment, lastGood };
  if (stack.isRemoving === true) {
    return { ...common, services: removalStatuses(view, stack), isRemoving: true };
  }
  const rollout = Rollout.of(view, stack);
  const jobs = deployment.state === "deploying" ? awaitedJobs(rollout, updatedAtMs) : [];
  const services = [
    ...progress.map((entry) => statusOf(rollout, stack, entry, jobs)),
    ...jobs
      .filter(({ spec }) => !rollout.progress.has(spec.name))
      .map((job) => awaitedStatus(view, job, deployment)),
  ];
  return { ...common, services };
}

function removalStatuses(view: View, stack: Stack): StackServiceStatus[] {
  const dependents = dependentsIn(view, stack);
  return membersOf(view, "service", stack.name).map(({ id, spec: { name } }) => {
    const awaited = dependents.get(name)?.name;
    const message =
      awaited === undefined ? "is removed next" : `is removed when ${awaited} has stopped`;
    return { name, serviceId: id, state: "waiting", message };
  });
}

function awaitedStatus(view: View, job: Service, { timeoutMs }: Deployment): StackServiceStatus {
  const message =
    unreachableText(view, job) ??
    `is still running, and gets ${durationText(timeoutMs)} to end. --force stops it half way`;
  return { name: job.spec.name, serviceId: job.id, state: "updating", message };
}

/** Explains why a deployment continues although the tasks of a service keep failing. */
function gracePeriodReason(
  rollout: Rollout,
  { timeoutMs }: Deployment,
  { name, state }: ServiceProgress,
): string {
  const summary = rollout.taskSummary(name);
  const failure = summary?.failures.at(-1);
  if (state !== "updating" || failure === undefined || summary?.running.length !== 0) return "";
  const { awaits } = failureGracePeriodOf(rollout, name, timeoutMs);
  if (awaits === undefined) return "";
  return `: ${errorText(failure)}. It may be waiting for ${awaits}, so it is restarted for up to ${durationText(timeoutMs)}`;
}

/**
 * The failed task to show in a service's status. After a last attempt, the deployment itself fails
 * and names the task.
 */
function crashOf({ failures, lastAttempt }: TaskSummary, { state, sinceMs }: ServiceProgress) {
  const task = state === "updating" && lastAttempt === undefined ? failures.at(-1) : undefined;
  if (task === undefined || task.status.appliedAtMs < sinceMs) return undefined;
  return { failedTask: { id: task.id, error: errorText(task) } };
}

/** The service's progress during a deployment, and its current status afterwards. */
function statusOf(
  rollout: Rollout,
  { deployment }: Stack,
  progress: ServiceProgress,
  jobs: readonly Service[],
): StackServiceStatus {
  const { name, state, obstacle, failure } = progress;
  const service = rollout.view.byName("service", name);
  const run = service?.schedule?.runs.findLast((each) => each.state !== "running");
  const hasFailed = run !== undefined && run.state !== "succeeded";
  const status = (now: typeof state, message: string): StackServiceStatus => ({
    name,
    serviceId: service?.id,
    state: now,
    message,
    ...(hasFailed && { failedRun: `run ${run.iteration} ${run.state.replace("-", " ")}` }),
  });
  const wanted = rollout.services.get(name);
  const isDeploying = deployment.state === "deploying";
  if (failure !== undefined) return status("failed", failure.message);
  if (service !== undefined && jobs.includes(service)) {
    return awaitedStatus(rollout.view, service, deployment);
  }
  if (wanted !== undefined && isSkippedByRollback(rollout, wanted)) {
    return status(
      "ready",
      `is not run by a rollback${deployment.data ? "" : ": data stay as they are"}`,
    );
  }
  if (state === "waiting" && !isDeploying) {
    return status(state, "was not reached by the deployment");
  }
  if (state === "waiting") {
    if (jobs[0]) return status(state, `waits until the job ${jobs[0].spec.name} has ended`);
    const dataWait = dataWaitText(rollout, deployment);
    if (dataWait !== undefined) return status(state, dataWait);
    const awaited = wanted && rollout.awaitedBy(wanted);
    if (awaited) {
      return status(state, `waits until ${awaited.service} ${CONDITIONS[awaited.condition]}`);
    }
    if (obstacle !== undefined) return status(state, `has to wait: ${obstacle}`);
    const member = wanted && awaitedMember(rollout, wanted);
    if (member) return status(state, waitText(member));
    return { ...status(state, "is next"), reason: "next" };
  }
  const summary = rollout.taskSummary(name);
  if (service === undefined || summary === undefined) return status("failed", "was removed");
  const text = unreachableText(rollout.view, service) ?? progressText(service, summary);
  if (toleratesLostReplicas(rollout, name)) {
    return status("updating", `${text}. Its cluster continues without it`);
  }
  if (isDeploying && progress.serverError !== undefined) {
    return status("updating", `is ${progress.serverError}`);
  }
  if (isDeploying) {
    return {
      ...status(state, text + gracePeriodReason(rollout, deployment, progress)),
      ...crashOf(summary, progress),
    };
  }
  if ((summary.lastAttempt ?? summary.lost[0]) !== undefined) return status("failed", text);
  return status(
    hasReached(summary, isJob(service.spec) ? "completed" : "healthy") ? "ready" : "updating",
    text,
  );
}
