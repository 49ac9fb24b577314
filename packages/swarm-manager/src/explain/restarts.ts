// Why a replica has got a new task: the one before it has ended by itself, or its machine has
// interrupted it.
import type { RestartLoop, Task, View } from "@waggle/swarm-state";
import { wasInterrupted } from "@waggle/swarm-state/internal";
import { isAtFault } from "../planner/restart-policy.ts";
import { SUSPICIOUS_INTERRUPTIONS } from "../rules/limits.ts";
import { durationText, errorText, namedNode, namedTask } from "../rules/format.ts";
import { type ExplainContext, info, problem, type LazyFinding } from "./context.ts";
import type { Finding } from "./explanation.ts";

/** A task that was restarted within this time is a problem of its service. */
const RECENT_RESTART_MS = 300_000;
/** How much log output before the first failure of a crash loop the suggested command shows. */
const OUTPUT_BEFORE_FAILURE_MS = 30_000;

/**
 * Explains the restarts that led to a live task. `history` has the tasks of its replica, oldest
 * first.
 */
export function restartFindings(
  context: ExplainContext,
  task: Task,
  history: readonly Task[],
): LazyFinding[] {
  const before = history[history.indexOf(task) - 1];
  const topic = (key: string, explain: () => Finding): LazyFinding[] => [
    { key, explain: () => withFirstFailure(context, explain(), task, task.restartLoop) },
  ];
  if (before === undefined) {
    return (task.restartLoop?.count ?? 0) > 1
      ? topic("restarted", () => withoutHistory(context, task))
      : [];
  }
  if (before.jobIteration !== task.jobIteration || before.specVersion !== task.specVersion) {
    return [];
  }
  if (isAtFault(before)) {
    return topic(`restarted/${before.status.error}`, () =>
      explainRestarted(context, before, history),
    );
  }
  if (!wasInterrupted(before) || task.movedFrom !== undefined) return [];
  return topic(`interrupted/${before.nodeId}`, () => explainInterrupted(context, before, history));
}

function isRecent({ nowMs }: ExplainContext, { status }: Task): boolean {
  return nowMs - status.appliedAtMs < RECENT_RESTART_MS;
}

function explainRestarted(
  context: ExplainContext,
  before: Task,
  history: readonly Task[],
): Finding {
  const { view } = context;
  const { state, appliedAtMs: atMs } = before.status;
  const node = namedNode(view, before.nodeId);
  const outcome =
    state === "complete"
      ? `exited with code 0 on ${node.name}.`
      : `${state === "failed" ? "failed on" : "could not start on"} ${node.name}: ${errorText(before)}`;
  const recent = history.filter((task) => isAtFault(task) && isRecent(context, task)).length;
  const often = `at least ${recent} tasks of this replica ended in the last ${durationText(RECENT_RESTART_MS)}`;
  const text = `${recent > 1 ? "It restarts again and again. " : ""}The task before it ${outcome}`;
  return (isRecent(context, before) ? problem : info)("restarted", text, {
    details: recent > 1 ? [often] : [],
    advice:
      state === "rejected" ? [] : [`Read the output: \`swarm-node service logs ${before.id}\`.`],
    atMs,
    related: [namedTask(view, before), node],
  });
}

function withoutHistory({ nowMs }: ExplainContext, { createdAtMs: atMs }: Task): Finding {
  const text =
    "It was restarted several times. The limit of the task history keeps no earlier task.";
  return (nowMs - atMs < RECENT_RESTART_MS ? problem : info)("restarted", text, { atMs });
}

function explainInterrupted(
  context: ExplainContext,
  before: Task,
  history: readonly Task[],
): Finding {
  const node = namedNode(context.view, before.nodeId);
  const text = `The task before it was interrupted on ${node.name}: ${errorText(before)}`;
  const parts = {
    atMs: before.status.appliedAtMs,
    related: [namedTask(context.view, before), node],
  };
  const recent = history.filter((task) => wasInterrupted(task) && isRecent(context, task)).length;
  if (recent < SUSPICIOUS_INTERRUPTIONS) return info("interrupted", text, parts);
  return problem("interrupted", text, {
    ...parts,
    details: [`this has happened ${recent} times in the last ${durationText(RECENT_RESTART_MS)}`],
    advice: [`Read the logs of the system and of Docker on ${node.name}.`],
  });
}

/** Adds the start of the crash loop to a finding about its latest failure. */
export function withFirstFailure(
  { view, nowMs }: ExplainContext,
  finding: Finding,
  { service }: Task,
  loop: RestartLoop | undefined,
): Finding {
  if (loop === undefined || loop.count < 2) return finding;
  const { taskId, nodeId, error, atMs } = loop.first;
  const which = `task ${taskId} on ${namedNode(view, nodeId).name}, ${durationText(nowMs - atMs)} ago`;
  const detail = `the first failure of ${loop.count} in a row was ${which}: ${error || "exit code 0"}`;
  const read = `Read the output of the first failure: \`swarm-node service logs ${firstFailureLogArguments(view, service.name, loop)}\`.`;
  const hasOutput = view.get("task", taskId)?.status.state !== "rejected";
  const advice = hasOutput ? [...finding.advice, read] : finding.advice;
  return { ...finding, details: [...finding.details, detail], advice };
}

/**
 * The `logs` arguments that show the first failure of a crash loop. If its task was deleted, they
 * select by time.
 */
function firstFailureLogArguments(view: View, service: string, { first }: RestartLoop): string {
  if (view.get("task", first.taskId) !== undefined) return first.taskId;
  return `--since ${new Date(first.atMs - OUTPUT_BEFORE_FAILURE_MS).toISOString()} ${service}`;
}
