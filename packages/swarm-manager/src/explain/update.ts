import type { Service, UpdateFailure, View } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import { prepareRollback } from "../planner/updater/rollback.ts";
import { updateConfigOf } from "../planner/updater/update-progress.ts";
import { findStack, lastGoodOf } from "../rules/stack-members.ts";
import { pluralize, durationText, namedNode, namedTask } from "../rules/format.ts";
import { howToChange } from "./advice.ts";
import { type ExplainContext, info, problem } from "./context.ts";
import type { Finding } from "./explanation.ts";

/** The current tasks of a service. */
export interface UpdateCounts {
  readonly updated: number;
  readonly outdated: number;
  /** Outdated tasks of a global service on paused nodes. They are not counted in `outdated`. */
  readonly paused: number;
}

/** Why an update is paused, was rolled back, or still runs. */
export function explainUpdate(
  { view }: ExplainContext,
  service: Service,
  counts: UpdateCounts,
): readonly Finding[] {
  const { updateStatus: status, spec } = service;
  if (status === undefined) return [];
  const { state, failure, message } = status;
  const isRollback = state.startsWith("rollback");
  const what = isRollback ? "rollback" : "update";
  const findings: Finding[] = [];
  if (state === "paused" || state === "rollback-paused") {
    const { monitorMs, maxFailureRatio } = updateConfigOf(service);
    const parts = failureParts(view, failure, message);
    const share = `more than ${Math.round(100 * maxFailureRatio)}% of the new tasks end`;
    const rule = `it pauses if ${maxFailureRatio === 0 ? "a new task ends" : share} within ${durationText(monitorMs)} after the start`;
    const how = howToChange(spec, `update … ${spec.name}`, "change it");
    const advice = [`Correct the service and continue: ${how}.`];
    const details = [...parts.details, rule, ...progressOf(counts)];
    const previous = isRollback ? undefined : prepareRollback(view, service);
    if (previous !== undefined && "obstacle" in previous) {
      details.push(`it cannot be rolled back: ${previous.obstacle}`);
    } else if (!isRollback) advice.push(`Go back: \`swarm-node service rollback ${spec.name}\`.`);
    const text = `The ${what} is paused, because a new task failed.`;
    const nextActions = stackAdvice(view, service) ?? advice;
    return [problem("update-paused", text, { ...parts, details, advice: nextActions })];
  }
  if (isRollback && failure !== undefined) {
    const text = "The last update was rolled back, because a new task failed.";
    findings.push(problem("rolled-back", text, failureParts(view, failure, message)));
  }
  if (state === "updating" || state === "rollback-started") {
    const { parallelism, delayMs, monitorMs, order } = updateConfigOf(service);
    const pace =
      counts.outdated + counts.paused === 0
        ? `it ends when all new tasks have run for ${durationText(monitorMs)}`
        : `it replaces ${parallelism === 0 ? "all tasks" : pluralize(parallelism, "task")} at a time (${order}), and continues ${durationText(delayMs)} after they run`;
    const parts = { details: [...progressOf(counts), pace], atMs: status.startedAtMs };
    findings.push(info("updating", `The ${what} is in progress.`, parts));
  }
  return findings;
}

/**
 * Advice for a service of a stack. A change of a single service would last only until the next
 * deployment of its stack.
 */
function stackAdvice(view: View, { spec }: Service): string[] | undefined {
  const stack = findStack(view, spec.labels[STACK_LABEL] ?? "");
  if (stack?.deployment.state !== "failed") return undefined;
  const back = `Go back: \`swarm-node stack rollback ${stack.name}\`.`;
  const fix = "Correct the project, and run `swarm-node deploy` again.";
  return lastGoodOf(stack.history) === undefined ? [fix] : [fix, back];
}

function progressOf({ updated, outdated, paused }: UpdateCounts): string[] {
  const progress = `up to date: ${updated} of ${pluralize(updated + outdated + paused, "task")}`;
  const waiting = `it waits for ${pluralize(paused, "paused node")} to become active`;
  return paused === 0 ? [progress] : [progress, waiting];
}

/** Describes an update's failure. Data from before 0.1.0 has only the message. */
function failureParts(
  view: View,
  failure: UpdateFailure | undefined,
  message: string,
): Pick<Finding, "details" | "atMs" | "related"> {
  if (failure === undefined) return { details: [message], atMs: undefined, related: [] };
  const { taskId, error, atMs } = failure;
  const node = namedNode(view, failure.nodeId);
  const task = view.get("task", taskId);
  return {
    details: [`task ${taskId} on ${node.name}: ${error || "it exited with code 0"}`],
    atMs,
    related: task === undefined ? [node] : [namedTask(view, task), node],
  };
}
