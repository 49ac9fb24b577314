// What the deployments of a stack mean for a task that has ended, and that its restart policy does
// not replace.
import type { Task, View } from "@waggle/swarm-state";
import { STACK_LABEL, wasInterrupted } from "@waggle/swarm-state/internal";
import { hadToLeaveNode } from "../planner/restart-policy.ts";
import { lacksResult, needsCommand } from "../planner/single-runs.ts";
import { mayStillRun } from "../planner/task-predicates.ts";
import { LOST_TASK_WAIT_MS } from "../rules/limits.ts";
import { lostRunAdvice, whereItMayRun } from "../rules/lost-run-advice.ts";
import { deploymentsOf, findStack } from "../rules/stack-members.ts";
import { durationText } from "../rules/format.ts";
import { info, problem } from "./context.ts";
import type { Finding } from "./explanation.ts";

/** Explains that nothing repeats a task of a stack whose node has not reported its end. */
export function lostWithoutResult(view: View, task: Task): Finding | undefined {
  const isLost = task.slot > 0 && hadToLeaveNode(task) && lacksResult(task);
  if (!isLost || mayStillRun(view, task) || !isSingleRun(view, task)) return undefined;
  const text = `It is not restarted, because it ${whereItMayRun(view, task)}.`;
  return problem("not-restarted", text, { advice: [`${lostRunAdvice(view, task)}.`] });
}

/** Explains that a deployment will rerun the task. A manual run would be a duplicate. */
export function repeatedByDeployment(view: View, task: Task): Finding | undefined {
  const { service } = task;
  const stack = findStack(view, service.labels[STACK_LABEL] ?? "");
  if (stack?.deployment.state !== "deploying") return undefined;
  const { state } = stack.progress.find(({ name }) => name === service.name) ?? {};
  const subject = `Revision ${stack.deployment.number} of stack ${stack.name}`;
  if (state === "waiting" && stack.deployment.rollbackTo === undefined) {
    return info("deploying", `${subject} starts another task in its turn.`);
  }
  if (
    isSingleRun(view, task) ||
    state !== "updating" ||
    !(hadToLeaveNode(task) || wasInterrupted(task))
  ) {
    return undefined;
  }
  const when = wasInterrupted(task) ? " after" : ", unless this one reports its result within";
  const text = `${subject} starts another task${when} ${durationText(LOST_TASK_WAIT_MS)}.`;
  return problem("deploying", text, { details: ["so its work may be done twice"] });
}

/**
 * Explains a job that kept the spec of a failed revision after a rollback. The stack does not need
 * it, and a manual run could harm its data.
 */
export function leftByRollback(view: View, task: Task): Finding | undefined {
  const stack = findStack(view, task.service.labels[STACK_LABEL] ?? "");
  const isDeployed = stack?.progress.some(({ name }) => name === task.service.name) === true;
  if (!isDeployed || task.jobIteration === undefined) return undefined;
  const rollback = deploymentsOf(stack).find(
    ({ rollbackTo, createdAtMs }) => rollbackTo !== undefined && createdAtMs >= task.createdAtMs,
  );
  if (rollback === undefined) return undefined;
  const text = `Revision ${rollback.number} is a rollback, and runs no jobs. The next deployment runs this one again.`;
  return info("rolled-back", text);
}

function isSingleRun(view: View, task: Task): boolean {
  const service = view.get("service", task.serviceId);
  const stack = findStack(view, task.service.labels[STACK_LABEL] ?? "");
  return service !== undefined && stack !== undefined && needsCommand(service, task);
}
