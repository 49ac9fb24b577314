import type { Deployment, DeploymentFailure, Stack } from "@waggle/swarm-state";
import { deepEqual } from "../../internal/deep-equal.ts";
import { isUntouched, runsOf } from "../../rules/revision-runs.ts";
import {
  deadlineOfOptionalPoint,
  deadlineOfPoint,
  neededPoint,
  volumesOfPoint,
} from "./data/pre-deploy-point.ts";
import { advanceData, dataProgressText } from "./data/rollback-steps.ts";
import { awaitedJobs } from "./earlier-jobs.ts";
import type { Rollout } from "./rollout.ts";
import type { DeploymentTimes } from "./service-health.ts";
import type { WriteContext } from "./write-service.ts";

/** The next step of what a deployment does with data. */
export type DataStep =
  | { readonly type: "record"; readonly change: Pick<Deployment, "point" | "skipsPoint" | "data"> }
  | { readonly type: "wait"; readonly untilMs: number }
  | { readonly type: "fail"; readonly failure: DeploymentFailure };

/**
 * Returns the next data step. A deployment takes a recovery point, and a rollback restores its
 * data, before either writes a service. `undefined` when that is done.
 */
export function nextRecoveryPointStep(
  context: WriteContext,
  stack: Stack,
  times: DeploymentTimes,
): DataStep | undefined {
  const { rollout } = context;
  const { data, point, skipsPoint } = stack.deployment;
  if (data !== undefined && data.phase !== "done") {
    const next = advanceData(context, data, times.beganAtMs);
    if (typeof next === "string") {
      return { type: "fail", failure: { service: stack.name, message: next } };
    }
    return deepEqual(next, data)
      ? { type: "wait", untilMs: Infinity }
      : { type: "record", change: { data: next } };
  }
  if (skipsPoint === true || point?.isTaken === true) return undefined;
  if (point === undefined) {
    // Wait for running jobs: a recovery point taken in the middle of their migration would be of
    // little use.
    const mayStart = isUntouched(stack) && awaitedJobs(rollout, times.nowMs).length === 0;
    const needed = mayStart ? neededPoint(rollout, runsOf(stack).at(-1), times.nowMs) : undefined;
    return needed && { type: "record", change: { point: needed } };
  }
  if (point.isOptional === true) {
    const untilMs = deadlineOfOptionalPoint(rollout.view, point);
    if (untilMs > times.nowMs) return { type: "wait", untilMs };
    return { type: "record", change: { point: undefined, skipsPoint: true } };
  }
  const [first] = volumesOfPoint(rollout.view, point)
    .map((volume) => deadlineOfPoint(stack, volume, times))
    .sort((a, b) => a.atMs - b.atMs);
  if (first === undefined) {
    return { type: "record", change: { point: { ...point, isTaken: true } } };
  }
  return first.atMs > times.nowMs
    ? { type: "wait", untilMs: first.atMs }
    : { type: "fail", failure: first.failure };
}

/** What the services of a deployment wait for meanwhile. */
export function dataWaitText({ view }: Rollout, { point, data }: Deployment): string | undefined {
  if (data !== undefined && data.phase !== "done") return dataProgressText(view, data);
  if (point === undefined || point.isTaken === true) return undefined;
  const problem = volumesOfPoint(view, point).find(({ standby }) => standby?.problem)?.standby
    ?.problem;
  return `waits for a point in time of ${point.volumes.join(", ")}${problem ? `. ${problem.message.replace(/\.$/, "")}` : ""}`;
}
