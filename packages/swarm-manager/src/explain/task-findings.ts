import { hasEnded } from "@waggle/swarm-state";
import type { LocalRestarts, NodeOutage, Task, View } from "@waggle/swarm-state";
import {
  isPaused,
  routeChecksOf,
  startsUnhealthy,
  startsWithServerErrors,
  taskReasonOf,
  wasInterrupted,
} from "@waggle/swarm-state/internal";
import { impairmentOf } from "../planner/node-conditions.ts";
import { byAge, isResult } from "../planner/replicas.ts";
import { restartLoopAfter } from "../planner/restart-loop.ts";
import { endedByItself, isFinished } from "../planner/restart-policy.ts";
import {
  isReplacementDeferred,
  isLive,
  isStopping,
  isUnassigned,
} from "../planner/task-predicates.ts";
import { SHOWN_ERROR_CHARS_MAX } from "../rules/limits.ts";
import {
  pluralize,
  durationText,
  errorText,
  namedNode,
  namedTask,
  nodeArgument,
  stopText,
} from "../rules/format.ts";
import { howToChange, howToRunAgain } from "./advice.ts";
import { impairedFinding } from "./conditions.ts";
import { type ExplainContext, info, problem, rankFindings, type LazyFinding } from "./context.ts";
import { leftByRollback, lostWithoutResult, repeatedByDeployment } from "./deployed-jobs.ts";
import { restartsAfterOutage } from "./failover.ts";
import { missingDiskFinding } from "./missing-disk.ts";
import type { Explanation, Finding } from "./explanation.ts";
import {
  awaitsRecovery,
  heldFinding,
  recoveryFinding,
  outageAt,
  outageDetails,
  explainFailureDetection,
} from "./outage.ts";
import { explainPending } from "./placement.ts";
import { restartFindings, withFirstFailure } from "./restarts.ts";
import { volumeFindings } from "./volumes.ts";

/**
 * How long a task may wait for an earlier writer of its data before that is reported as a problem.
 */
const USUAL_WRITER_WAIT_MS = 60_000;

/** Lists the findings for a task. `history` has the tasks of its replica, oldest first. */
export function lazyTaskFindings(
  context: ExplainContext,
  task: Task,
  history: readonly Task[],
): LazyFinding[] {
  const { view } = context;
  const topics: LazyFinding[] = [];
  const add = (key: string, explain: LazyFinding["explain"]): void =>
    void topics.push({ key, explain });
  const { state } = task.status;
  const node = view.get("node", task.nodeId);
  const isFinal = !isLive(task) && task === history.at(-1) && isGivenUp(view, task, history);
  const rolledBack = isFinal ? leftByRollback(view, task) : undefined;
  if (endedByItself(task) || (wasInterrupted(task) && task.stopCause === undefined)) {
    add(`${state}/${task.status.error}`, () => ({
      ...withFirstFailure(
        context,
        explainEnded(view, task, history),
        task,
        restartLoopAfter(task, task.status.appliedAtMs),
      ),
      ...(rolledBack && { severity: rolledBack.severity }),
    }));
  } else if (!isLive(task)) {
    add(`stopped/${task.stopCause}`, () => explainStopped(view, task, history));
  } else if (node !== undefined && isReplacementDeferred(node)) {
    add(`held/${node.id}`, () => heldFinding(context, node));
  } else if (node !== undefined && awaitsRecovery(node)) {
    add(`held/${node.id}`, () => recoveryFinding(context, node));
  } else if (isUnassigned(task)) {
    add(`pending/${task.specVersion}/${task.nodeId}`, () => explainPending(context, task));
  } else if (state !== "running") {
    const finding = explainNotStarted(context, task, history);
    add(`${finding.cause}/${finding.severity}`, () => finding);
  } else if (isPaused(task.status)) add(`paused/${task.id}`, () => explainPaused(view, task));
  else {
    const condition = impairmentOf(view, task);
    if (condition !== undefined) {
      add(`impaired/${task.nodeId}`, () => impairedFinding(view, task.nodeId, condition));
    }
  }
  if (isFinal) {
    add(
      "not-restarted",
      () =>
        restartsAfterOutage(view, task) ??
        lostWithoutResult(view, task) ??
        repeatedByDeployment(view, task) ??
        rolledBack ??
        explainNotRestarted(task),
    );
  }
  if (isLive(task)) topics.push(...restartFindings(context, task, history));
  const { localRestarts } = task.status;
  if (localRestarts !== undefined) {
    add(`restarted-by-node/${task.id}`, () => restartedByNode(view, task, localRestarts));
  }
  const addVotes = (nodeId: string, outage: NodeOutage | undefined): void => {
    for (const votes of explainFailureDetection(view, nodeId, outage)) {
      add(`votes/${nodeId}`, () => votes);
    }
  };
  if (!isLive(task)) addVotes(task.nodeId, stoppingOutage(view, task, history));
  const { movedFrom } = task;
  if (movedFrom !== undefined) {
    const { cause, nodeId } = movedFrom;
    const outage = cause === "node-down" ? outageAt(view, nodeId, task.createdAtMs) : undefined;
    addVotes(nodeId, outage);
    add(`moved/${cause}/${nodeId}`, () =>
      info("moved", `It moved because ${stopText(view, cause, nodeId)}.`, {
        details: outageDetails(outage),
        atMs: task.createdAtMs,
        related: [namedNode(view, nodeId)],
      }),
    );
  }
  return [...topics, ...volumeFindings(view, task, history)];
}

function isGivenUp(view: View, task: Task, history: readonly Task[]): boolean {
  const service = view.get("service", task.serviceId);
  // The explanation of a scheduled job says how its run has ended.
  if (service === undefined || service.schedule !== undefined || task.desiredState === "remove") {
    return false;
  }
  return !isResult(service, task) && isFinished(task, history);
}

function explainNotStarted(
  { view, nowMs }: ExplainContext,
  task: Task,
  history: readonly Task[],
): Finding {
  const node = namedNode(view, task.nodeId);
  const { state, message, error, appliedAtMs: atMs } = task.status;
  const { startAfterMs = 0 } = task;
  if (startAfterMs > nowMs) {
    return info(
      "restart-delay",
      `It starts in ${durationText(startAfterMs - nowMs)}, after its restart delay.`,
    );
  }
  const old = history.find((other) => isStopping(view, other));
  if (task.desiredState === "ready" && old !== undefined) {
    const grace = durationText(old.spec.container.stopGracePeriodMs);
    return info("waits-for-old-task", "It starts when the task before it has stopped.", {
      details: [
        `task ${old.id} on ${namedNode(view, old.nodeId).name} is killed if it takes more than ${grace}`,
      ],
      related: [namedTask(view, old)],
    });
  }
  const parts = { atMs, related: [node] };
  if (state === "assigned") {
    return info("waits-for-node", `Node ${node.name} has not accepted it yet.`, {
      ...parts,
      advice: [`If this lasts, see \`swarm-node explain node ${nodeArgument(view, node.id)}\`.`],
    });
  }
  if (taskReasonOf(task.status) === "waits-for-disk") return missingDiskFinding(view, task);
  // The agent says which earlier writer of the task's data it waits for.
  if (error === "" && taskReasonOf(task.status) === "waits-for-writer") {
    const text = `Node ${node.name} starts it when its data have no earlier writer.`;
    const details = [message.slice(0, SHOWN_ERROR_CHARS_MAX)];
    const isLong = nowMs - atMs > USUAL_WRITER_WAIT_MS;
    return (isLong ? problem : info)("waits-for-old-task", text, { ...parts, details });
  }
  if (
    startsWithServerErrors(task) ||
    (startsUnhealthy(task) && routeChecksOf(task.service).length > 0)
  ) {
    const text = `It has started on ${node.name}, and gets no traffic until it passes its checks.`;
    const details = [message.slice(0, SHOWN_ERROR_CHARS_MAX)];
    const command = `update --health-start-period 2m ${task.service.name}`;
    const advice = [
      `Read its output: \`swarm-node service logs ${task.id}\`.`,
      `If it only starts slowly, give it more time: ${howToChange(task.service, command, "raise `healthcheck.start_period`")}.`,
    ];
    return problem("starting", text, { ...parts, details, advice });
  }
  if (startsUnhealthy(task)) {
    const text = `It has started on ${node.name}, and has failed all health checks so far. It gets more time.`;
    const details = [message.slice(0, SHOWN_ERROR_CHARS_MAX)];
    const advice = [
      `Read its output: \`swarm-node service logs ${task.id}\`.`,
      "If it only starts slowly, raise `healthcheck.start_period`. If the check of its image does not fit it, write `healthcheck: { disable: true }`.",
    ];
    return problem("starting", text, { ...parts, details, advice });
  }
  const { test = ["NONE"] } = task.spec.container.healthCheck ?? {};
  const text =
    state === "starting" && test[0] !== "NONE" && ["", state].includes(message)
      ? `It has started on ${node.name}, and its health check has not passed yet.`
      : `Node ${node.name} is ${state === "starting" ? "starting" : "preparing"} it.`;
  const details = [message, error]
    .filter((line) => line !== "" && line !== state)
    .map((line) => line.slice(0, SHOWN_ERROR_CHARS_MAX));
  return (error === "" ? info : problem)("starting", text, { ...parts, details });
}

function explainPaused(view: View, task: Task): Finding {
  const { nodeId, status } = task;
  const node = namedNode(view, nodeId);
  const container = status.container?.containerId.slice(0, 12) ?? "CONTAINER";
  return problem("task-paused", `Its container on ${node.name} is paused, and answers nothing.`, {
    details: ["it still gets connections, which wait until it continues"],
    advice: [
      `Let it continue: run \`docker unpause ${container}\` on ${node.name}.`,
      `Replace it: ${howToRunAgain(task)}.`,
    ],
    atMs: status.appliedAtMs,
    related: [node],
  });
}

function explainEnded(view: View, task: Task, history: readonly Task[]): Finding {
  const { state, appliedAtMs: atMs } = task.status;
  const node = namedNode(view, task.nodeId);
  const { details, related } = replacementOf(view, task, history);
  const parts = { atMs, details, related: [node, ...related] };
  if (state === "complete") {
    return info("completed", `It exited with code 0 on ${node.name}.`, parts);
  }
  if (wasInterrupted(task)) {
    return info("interrupted", `It was interrupted on ${node.name}: ${errorText(task)}`, parts);
  }
  if (state === "rejected") {
    return problem("rejected", `Node ${node.name} could not start it: ${errorText(task)}`, parts);
  }
  const advice = [`Read its output: \`swarm-node service logs ${task.id}\`.`];
  return problem("failed", `It failed on ${node.name}: ${errorText(task)}`, { ...parts, advice });
}

/**
 * Returns when the task was stopped: when its replacement was created, or else when it last
 * changed. A node that is down sends no later status.
 */
function stopTimeOf(task: Task, history: readonly Task[]): number {
  return history[history.indexOf(task) + 1]?.createdAtMs ?? task.updatedAtMs;
}

function stoppingOutage(view: View, task: Task, history: readonly Task[]): NodeOutage | undefined {
  if (task.stopCause !== "node-down") return undefined;
  return outageAt(view, task.nodeId, stopTimeOf(task, history));
}

function explainStopped(view: View, task: Task, history: readonly Task[]): Finding {
  const { stopCause, nodeId } = task;
  const verb = hasEnded(task) || stopCause === "node-down" ? "was stopped" : "is being stopped";
  if (task.desiredState === "remove") {
    const exists = view.get("service", task.serviceId) !== undefined;
    const cause = task.slot === 0 ? "its node was removed" : "the service was scaled down";
    return info(
      "removed",
      `It is being removed, because ${exists ? cause : "its service was removed"}.`,
    );
  }
  const { details, related } = replacementOf(view, task, history);
  const stoppedAtMs = stopTimeOf(task, history);
  const { runs } = view.get("service", task.serviceId)?.schedule ?? {};
  const run = runs?.find(({ iteration }) => iteration === task.jobIteration);
  // All users see this finding, and the message of a failed run can quote the error of a task.
  const quotesError = run?.state === "failed" && run.failedTaskId !== undefined;
  if (run !== undefined && run.message !== "" && !quotesError && stopCause === "job-completed") {
    return info("stopped", `It ${verb} because ${run.message}.`, { atMs: stoppedAtMs });
  }
  const text =
    stopCause === undefined
      ? `It ${verb}. The cause is not stored: not all managers had a release that stores it.`
      : `It ${verb} because ${stopText(view, stopCause, nodeId)}.`;
  return info("stopped", text, {
    details: [...outageDetails(stoppingOutage(view, task, history)), ...details],
    atMs: stoppedAtMs,
    related: [namedNode(view, nodeId), ...related],
  });
}

function replacementOf(
  view: View,
  task: Task,
  history: readonly Task[],
): Pick<Finding, "details" | "related"> {
  const next = history[history.indexOf(task) + 1];
  if (next === undefined) return { details: [], related: [] };
  const where = next.nodeId === "" ? "" : ` on ${namedNode(view, next.nodeId).name}`;
  return { details: [`task ${next.id}${where} replaced it`], related: [namedTask(view, next)] };
}

function explainNotRestarted(task: Task): Finding {
  const { condition, maxAttempts, windowMs } = task.spec.restart;
  const update = (option: string, edit: string): string =>
    howToChange(task.service, `update ${option} ${task.service.name}`, edit);
  const advice = [`Run it again: ${howToRunAgain(task)}.`];
  const isSuccess = task.status.state === "complete";
  if (isSuccess && condition === "any") {
    const text = "It is not restarted, because its Compose file has no `restart`.";
    advice.push("To keep it running, add `restart: always`, and deploy again.");
    return info("not-restarted", text, { advice });
  }
  if (condition === "none" || (condition === "on-failure" && isSuccess)) {
    const text = `It is not restarted, because its restart condition is ${condition}.`;
    const other = isSuccess ? "any" : "on-failure";
    const edit = `set \`deploy.restart_policy.condition: ${other}\``;
    advice.push(`Change the condition: ${update(`--restart-condition ${other}`, edit)}.`);
    return (isSuccess ? info : problem)("not-restarted", text, { advice });
  }
  const within = windowMs > 0 ? ` within ${durationText(windowMs)}` : "";
  const text = `It is not restarted, because it has reached its limit of ${pluralize(maxAttempts, "restart")}${within}.`;
  const edit = "change `restart` or `deploy.restart_policy`";
  advice.push(`Remove the limit: ${update("--restart-max-attempts 0", edit)}.`);
  return problem("not-restarted", text, { advice });
}

function restartedByNode(view: View, task: Task, restarts: LocalRestarts): Finding {
  const node = namedNode(view, task.nodeId);
  const text = `Node ${node.name} restarted it ${pluralize(restarts.count, "time")}, while it could reach no manager.`;
  const outcome = restarts.error.slice(0, SHOWN_ERROR_CHARS_MAX) || "exit code 0";
  return info("restarted-by-node", text, {
    details: [`before the last restart: ${outcome}`],
    advice: [`Read its output: \`swarm-node service logs ${task.id}\`.`],
    atMs: restarts.endedAtMs,
    related: [node],
  });
}

export async function explainTask(context: ExplainContext, task: Task): Promise<Explanation> {
  const { view } = context;
  const history = [...view.tasksOfReplica(task)].sort(byAge);
  const findings: Finding[] = [];
  for (const topic of lazyTaskFindings(context, task, history)) {
    findings.push(await topic.explain());
  }
  const where = task.nodeId === "" ? "" : ` on ${namedNode(view, task.nodeId).name}`;
  return {
    ...namedTask(view, task),
    summary: `State ${task.status.state}${where}, desired state ${task.desiredState}.`,
    findings: rankFindings(findings),
  };
}
