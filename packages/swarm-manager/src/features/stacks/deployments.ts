import type { Deployment, Stack, Transaction, View } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import { runsImmediately } from "../../control/methods/service.ts";
import { deploymentOfRun, isUntouched } from "../../rules/revision-runs.ts";
import { cancelJobs } from "./earlier-jobs.ts";
import { initialProgress } from "./initial-progress.ts";
import { DEPLOYMENTS_KEPT } from "./limits.ts";
import { contentOf, deploymentsOf, lastGoodOf } from "../../rules/stack-members.ts";
import { Rollout } from "./rollout.ts";

/** The parameters of a new deployment, set by the user or by an automatic rollback. */
export type DeploymentIntent = Omit<Deployment, "number" | "createdAtMs" | "state" | "failure">;

/**
 * Begins the next deployment, and returns the stack fields to store. Deletes the revisions that
 * drop out of the history.
 */
export function beginDeployment(
  tx: Transaction,
  { stack, before }: { readonly stack: Stack | undefined; readonly before: readonly Deployment[] },
  intent: DeploymentIntent,
): Pick<Stack, "deployment" | "history" | "progress"> {
  const number = (before.at(-1)?.number ?? 0) + 1;
  // After a deployment that did not complete, the stack is still compared with the release before.
  const { state, workingRoutes } = before.at(-1) ?? {};
  const inherits =
    workingRoutes !== undefined && state !== "deployed" && intent.rollbackTo === undefined;
  const deployment: Deployment = {
    ...intent,
    ...(inherits && { workingRoutes }),
    number,
    createdAtMs: tx.nowMs,
    state: "deploying",
  };
  const good = lastGoodOf(before);
  const marksLast = stack && isUntouched(stack);
  const history = before
    .filter((each) => each === good || each.number > number - DEPLOYMENTS_KEPT)
    .map((each) => (marksLast && each === before.at(-1) ? { ...each, isUntouched: true } : each))
    .map((each): Deployment =>
      each.state === "deploying" ? { ...each, state: "replaced" } : each,
    );
  deleteRevisions(tx, before, [...history, deployment]);
  const progress = initialProgress(tx, contentOf(tx, deployment), { stack, nowMs: tx.nowMs });
  if (stack === undefined) return { deployment, history, progress };
  const rollout = Rollout.of(tx, { ...stack, deployment, progress });
  // In this transaction, so that no job begins in between.
  cancelJobs(tx, rollout);
  return { deployment, history, progress: [...rollout.progress.values()] };
}

/**
 * `jobsRanIn` for the latest deployment, which has just succeeded. A rollback runs no jobs, and
 * relies on those of its target.
 */
export function jobRunsOf(view: View, stack: Stack): readonly number[] | undefined {
  const all = deploymentsOf(stack);
  const { rollbackTo } = stack.deployment;
  if (rollbackTo !== undefined) return all.find(({ number }) => number === rollbackTo)?.jobsRanIn;
  const numbers = contentOf(view, stack.deployment).services.flatMap(({ spec }) => {
    const job = runsImmediately(spec) ? view.byName("service", spec.name) : undefined;
    return (job && deploymentOfRun(stack, job)) ?? [];
  });
  return numbers.length === 0 ? undefined : [...new Set(numbers)];
}

/**
 * Deletes the stack and its revisions, but not what they describe. Its failed tasks are no longer
 * kept.
 */
export function deleteStack(tx: Transaction, stack: Stack): void {
  // Release all retained failed tasks, including those that the history no longer references. Their
  // containers would block the removal of their volumes.
  for (const id of tx.servicesOfTasks({ label: `${STACK_LABEL}=${stack.name}` })) {
    for (const task of tx.tasksOfService(id)) {
      if (task.keptUntilMs !== undefined && task.service.labels[STACK_LABEL] === stack.name) {
        tx.update({ ...task, keptUntilMs: undefined });
      }
    }
  }
  deleteRevisions(tx, deploymentsOf(stack), []);
  tx.delete("stack", stack.id);
}

function deleteRevisions(
  tx: Transaction,
  all: readonly Deployment[],
  kept: readonly Deployment[],
): void {
  const ids = new Set(all.map(({ revisionId }) => revisionId));
  for (const { revisionId } of kept) ids.delete(revisionId);
  for (const id of ids) tx.delete("revision", id);
}
