import type {
  DeploymentFailure,
  Revision,
  Service,
  ServiceProgress,
  Stack,
  StackService,
  Transaction,
  View,
} from "@waggle/swarm-state";
import { DEFAULT_INGRESS } from "../../control/methods/network.ts";
import { controlErrorOf, isControlError } from "../../errors.ts";
import { requireObject } from "../../require.ts";
import { contentOf, deploymentsOf, lastGoodOf } from "../../rules/stack-members.ts";
import { durationText } from "../../rules/format.ts";
import { guardTransaction } from "../users/access/guard.ts";
import { requestCopiesAfter } from "./data/early-copies.ts";
import { undoneJobsOf } from "./data/undone-jobs.ts";
import { nextRecoveryPointStep } from "./data-steps.ts";
import { beginDeployment, jobRunsOf, type DeploymentIntent } from "./deployments.ts";
import { awaitedJobs, cancelJobs, givenUpAtMs } from "./earlier-jobs.ts";
import {
  hasFallbackImage,
  keepImages,
  type PartialRollback,
  switchImages,
  withKeptImageAdvice,
} from "./kept-images.ts";
import { FAILED_TASK_KEPT_MS, STEP_CHARACTERS_MAX, STEPS_PER_TRANSACTION_MAX } from "./limits.ts";
import { unreachableText } from "./lost-runs.ts";
import { nextSteps, type NextSteps, type DeploymentStep } from "./next-steps.ts";
import { writeNetworkFor } from "./address-capacity.ts";
import { usesIngress } from "../../rules/endpoints/allocate.ts";
import { findIngress } from "../../rules/endpoints/ingress.ts";
import { withErrorContext } from "./proposal.ts";
import { removableNetworks } from "./remove.ts";
import { Rollout } from "./rollout.ts";
import { holdForRoutePorts } from "./route-ports.ts";
import type { PageRounds } from "./server-errors/page-rounds.ts";
import { findWorkingRoutes, holdForServerErrors } from "./server-errors/watch-routes.ts";
import type { DeploymentTimes } from "./service-health.ts";
import { updateStackService, writeService, type WriteContext } from "./write-service.ts";

/** Delay before a rollback repeats a write that was refused, until its deadline. */
const REFUSED_WRITE_RETRY_MS = 5_000;

type EndStep = Extract<DeploymentStep, { type: "end" }>;

interface AdvanceOptions {
  readonly newId: () => string;
  readonly graceUntilMs: number;
  /** Absent if this manager cannot request pages. */
  readonly rounds?: PageRounds | undefined;
}

/**
 * Takes the next steps of the stack's deployment, and records them in the same transaction. Returns
 * when to call it again, unless the stack or what belongs to it changes before.
 */
export function advanceDeployment(
  tx: Transaction,
  stack: Stack,
  { newId, graceUntilMs, rounds }: AdvanceOptions,
): number {
  const rollout = Rollout.of(tx, stack);
  if (cancelJobs(tx, rollout)) {
    tx.update({ ...stack, progress: [...rollout.progress.values()] });
    return tx.nowMs;
  }
  const { timeoutMs, caller, createdAtMs: beganAtMs } = stack.deployment;
  const context = { tx: guardTransaction(tx, caller), rollout, newId };
  const times = { nowMs: tx.nowMs, beganAtMs, timeoutMs, graceUntilMs };
  const first = nextRecoveryPointStep(context, stack, times);
  if (first?.type === "wait") return first.untilMs;
  // A rollback whose data have not arrived has stopped services, which must start again.
  const hasStoppedServices = first?.type === "fail" && stack.deployment.data?.stopped !== undefined;
  const failure = hasStoppedServices ? first.failure : lostJobFailure(tx, stack);
  if (failure !== undefined) {
    tx.update(finishDeployment({ ...context, tx }, stack, { type: "end", failure }));
    return tx.nowMs;
  }
  if (first !== undefined) {
    const change =
      first.type === "record"
        ? first.change
        : ({ state: "failed", failure: first.failure } as const);
    const deployment = { ...stack.deployment, ...change };
    tx.update({ ...stack, deployment, progress: [...rollout.progress.values()] });
    return tx.nowMs;
  }
  const next = nextSteps(rollout, times, (name) => hasFallbackImage(rollout, stack, name));
  const due = holdForRoutePorts(tx, stack, times, holdForJobs(rollout, times, next));
  const workingRoutes = findWorkingRoutes(rollout, stack, rounds, due);
  if (workingRoutes === "pending") return Infinity;
  const { steps, wakeAtMs } = holdForServerErrors(rollout, stack, { ...times, rounds }, due);
  if (steps.length === 0) return wakeAtMs;
  let ending: EndStep | undefined;
  for (const step of nextStepBatch(steps)) ending ??= tryStep(context, step);
  const deployment = { ...stack.deployment, ...(workingRoutes && { workingRoutes }) };
  const advanced = { ...stack, deployment, progress: [...rollout.progress.values()] };
  const after = ending ? finishDeployment({ ...context, tx }, advanced, ending) : advanced;
  tx.update(after);
  requestCopiesAfter(tx, stack, after);
  return wakeAtMs;
}

/** The failure of a deployment whose new services would run on data from before its own jobs. */
function lostJobFailure(view: View, stack: Stack): DeploymentFailure | undefined {
  const { number } = stack.deployment;
  const lost = undoneJobsOf(view, stack).find(({ revision }) => revision === number);
  const message = `volume ${lost?.volume} has gone back to data from before this job`;
  return lost && { service: lost.job, message };
}

/** As many steps as fit into one transaction. */
function nextStepBatch(steps: readonly DeploymentStep[]): DeploymentStep[] {
  let writes = 0;
  let characters = 0;
  return steps.filter((step) => {
    if (step.type === "record") return true;
    if (++writes > STEPS_PER_TRANSACTION_MAX) return false;
    characters += JSON.stringify(step).length;
    return writes === 1 || characters <= STEP_CHARACTERS_MAX;
  });
}

/**
 * Applies a step, and handles its rejection. The spec was valid when it was submitted. But since
 * then, somebody may have taken a port or removed a secret.
 */
function tryStep(context: WriteContext, step: DeploymentStep): EndStep | undefined {
  if (step.type === "end") return step;
  try {
    applyStep(context, step);
    return undefined;
  } catch (thrown) {
    const error = controlErrorOf(thrown);
    if (!isControlError(error)) throw error;
    const { tx, rollout } = context;
    const failure = { service: subjectOf(step), message: error.message };
    if (step.type === "create-network") return { type: "end", failure };
    // A failed rollback has no older revision to return to (at most it switches images), so its
    // refused write is retried. That gives the user time to remove the cause.
    const change: Partial<ServiceProgress> =
      step.type === "write" && rollout.isRollback
        ? { obstacle: error.message, retryAtMs: tx.nowMs + REFUSED_WRITE_RETRY_MS }
        : { state: "failed", failure };
    record(context, failure.service, change);
    return undefined;
  }
}

function subjectOf(step: Exclude<DeploymentStep, EndStep>): string {
  if ("name" in step) return step.name;
  if (step.type === "create-network") return step.spec.name;
  return (step.type === "write" ? step.wanted : step.service).spec.name;
}

/** Applies one deployment step. @throws the errors of the control API. */
export function applyStep(context: WriteContext, step: Exclude<DeploymentStep, EndStep>): void {
  const { tx, newId } = context;
  const name = subjectOf(step);
  switch (step.type) {
    case "create-network":
      writeNetworkFor(tx, newId(), step.spec, context.rollout.content);
      break;
    case "write":
      createNetworks(context, step.wanted);
      record(context, name, { ...writeService(context, step.wanted), state: "updating" });
      break;
    case "resume":
      updateStackService(context, step.service, { spec: step.service.spec });
      break;
    case "replace":
      // Removing the task leaves its slot empty. The write of the service makes the orchestrator
      // notice that.
      tx.update({ ...step.task, desiredState: "remove", mayStay: undefined });
      tx.update(requireObject(tx, "service", step.task.serviceId));
      record(context, name, { state: "updating" });
      break;
    case "record":
      record(context, name, step.change);
      break;
    case "remove":
      // The service may be deleted already: several services of the revision can each request the
      // removal of the same old service.
      if (tx.get("service", step.service.id) !== undefined) tx.delete("service", step.service.id);
      record(context, name, { serviceId: undefined });
  }
}

/**
 * Creates the service's networks that do not exist: those of the revision, and the ingress network.
 */
function createNetworks({ tx, rollout, newId }: WriteContext, wanted: StackService): void {
  if (usesIngress(wanted.spec) && findIngress(tx) === undefined) {
    writeNetworkFor(tx, newId(), DEFAULT_INGRESS, rollout.content);
  }
  for (const { name } of wanted.networks) {
    if (tx.byName("network", name) !== undefined) continue;
    const spec = rollout.content.networks.find((network) => network.name === name);
    if (spec !== undefined) {
      withErrorContext(`network ${name}`, () =>
        writeNetworkFor(tx, newId(), spec, rollout.content),
      );
    }
  }
}

function record(
  { tx, rollout }: WriteContext,
  name: string,
  change: Partial<ServiceProgress>,
): void {
  const before = rollout.progress.get(name);
  if (before === undefined) return;
  const begins = change.state !== undefined || (change.obstacle && before.obstacle === undefined);
  const reset = begins ? { sinceMs: tx.nowMs, obstacle: undefined, retryAtMs: undefined } : {};
  rollout.progress.set(name, { ...before, ...reset, ...change });
  const task = tx.get("task", change.failure?.taskId ?? "");
  if (task !== undefined) tx.update({ ...task, keptUntilMs: tx.nowMs + FAILED_TASK_KEPT_MS });
}

/**
 * Finishes a deployment. A failed deployment and its rollback are written together, so that no
 * leader finds only the first.
 */
function finishDeployment(
  context: WriteContext,
  stack: Stack,
  { failure: cause, isFinal }: EndStep,
): Stack {
  const { tx, rollout } = context;
  const failure = cause && withKeptImageAdvice(rollout, stack, cause);
  const state = failure === undefined ? "deployed" : "failed";
  const jobsRanIn = failure === undefined ? jobRunsOf(tx, stack) : undefined;
  const ended: Stack = { ...stack, deployment: { ...stack.deployment, state, failure, jobsRanIn } };
  if (failure === undefined) {
    for (const { id } of removableNetworks(rollout)) tx.delete("network", id);
    return ended;
  }
  const { author, caller, onFailure, timeoutMs } = stack.deployment;
  const target =
    isFinal === true || onFailure === "stop" ? undefined : rollbackAfter(context, stack);
  if (target === undefined) return ended;
  const intent = { ...target, author, caller, onFailure, timeoutMs };
  return { ...stack, ...beginDeployment(tx, { stack, before: deploymentsOf(ended) }, intent) };
}

type Target = Pick<DeploymentIntent, "revisionId" | "source" | "rollbackTo" | "keptImages">;

/**
 * What the rollback after the failure of the stack's deployment restores. Undefined if none
 * follows.
 */
function rollbackAfter(context: WriteContext, stack: Stack): Target | undefined {
  const { tx, rollout } = context;
  const { data } = stack.deployment;
  if (rollout.isRollback && (data === undefined || data.phase === "done")) {
    const { source, rollbackTo } = stack.deployment;
    const switched = switchImages(rollout, stack);
    return switched && { source, rollbackTo, ...writePartialRollback(context, switched) };
  }
  const good = lastGoodOf(stack.history);
  if (good === undefined) return undefined;
  // The data are still those of the deployment that was to be replaced.
  if (rollout.isRollback && good.number !== data?.replaces) return undefined;
  const { revisionId, source, number: rollbackTo } = good;
  const mixed = keepImages(rollout, stack, contentOf(tx, good));
  return { revisionId, source, rollbackTo, ...(mixed && writePartialRollback(context, mixed)) };
}

/**
 * Stores the content of a partial rollback. It is a revision of its own, so a later failure returns
 * to it.
 */
function writePartialRollback(
  { tx, newId }: WriteContext,
  { content, keptImages }: PartialRollback,
): Target {
  const revisionId = newId();
  tx.create<Revision>({ kind: "revision", id: revisionId, spec: content });
  return { revisionId, keptImages: keptImages.length > 0 ? keptImages : undefined };
}

/**
 * Holds back the steps that change services while an earlier job runs. At the deadline, a
 * deployment fails. A rollback restores the other services, and then fails too. Neither stops the
 * job.
 */
function holdForJobs(rollout: Rollout, times: DeploymentTimes, next: NextSteps): NextSteps {
  const jobs = awaitedJobs(rollout, times.nowMs);
  const [job] = jobs;
  const hasFailed = next.steps.some((step) => step.type === "end" && step.failure !== undefined);
  if (job === undefined || hasFailed) return next;
  const lateAtMs = Math.max(
    waitsSinceMs(rollout, job, times) + times.timeoutMs,
    times.graceUntilMs,
  );
  if (times.nowMs < lateAtMs) {
    const steps = next.steps.filter(({ type }) => !["write", "remove", "end"].includes(type));
    const lostAtMs = jobs.flatMap((each) => (each.schedule ? [] : givenUpAtMs(rollout, each)));
    const dueAtMs = lostAtMs.filter((atMs) => atMs > times.nowMs);
    return { steps, wakeAtMs: Math.min(lateAtMs, next.wakeAtMs, ...dueAtMs) };
  }
  const steps = next.steps.filter((step) => step.type !== "end" && !stopsOneOf(jobs, step));
  if (rollout.isRollback && (steps.length > 0 || next.steps.length === 0)) {
    return { ...next, steps };
  }
  const running = `is still running after ${durationText(times.timeoutMs)}, and was not stopped. Try again when it has ended, or stop it with --force`;
  const message = `it ${unreachableText(rollout.view, job) ?? running}`;
  const failure = { service: job.spec.name, message };
  const isUntouched = [...rollout.progress.values()].every(({ state }) => state === "waiting");
  return { ...next, steps: [{ type: "end", failure, ...(isUntouched && { isFinal: true }) }] };
}

/**
 * When the deployment began to wait for a job. A schedule can start a run in the middle of a
 * deployment. Further runs do not move the deadline.
 */
function waitsSinceMs(
  { progress }: Rollout,
  { jobStatus }: Service,
  { beganAtMs }: DeploymentTimes,
): number {
  const lastStepAtMs = Math.max(...Array.from(progress.values(), ({ sinceMs }) => sinceMs));
  return Math.max(beganAtMs, Math.min(jobStatus?.startedAtMs ?? 0, lastStepAtMs));
}

function stopsOneOf(jobs: readonly Service[], step: DeploymentStep): boolean {
  return step.type === "remove" && jobs.some(({ id }) => id === step.service.id);
}
