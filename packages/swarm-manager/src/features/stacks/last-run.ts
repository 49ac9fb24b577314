import { isJob } from "../../control/methods/service.ts";
import { wasAssigned } from "../../planner/task-predicates.ts";
import type { Rollout } from "./rollout.ts";
import { isBlamedForErrors } from "./server-errors/verdict.ts";

/**
 * Whether the service became ready in this deployment. A job or a set-up that has ended does not
 * count.
 */
export function ranWell(rollout: Rollout, name: string): boolean {
  const spec = rollout.services.get(name)?.spec;
  if (spec === undefined || isJob(spec) || rollout.progress.get(name)?.state !== "ready") {
    return false;
  }
  const summary = rollout.taskSummary(name);
  return (
    summary !== undefined && summary.wanted > summary.completed && !isBlamedForErrors(rollout, name)
  );
}

/**
 * Whether a new task of this deployment runs, or starts without a crash so far. It may be
 * converting its data.
 */
export function hasStartedNewTasks(rollout: Rollout, name: string): boolean {
  const { state, hasNewTasks } = rollout.progress.get(name) ?? {};
  const summary = rollout.taskSummary(name);
  if (state === "ready" || hasNewTasks !== true || summary === undefined) return false;
  if (isBlamedForErrors(rollout, name)) return false;
  if (summary.failures.length > 0) return state === "updating" && summary.running.length > 0;
  // A node starts a container a moment before the managers learn of it.
  const released = summary.waiting.filter(
    (task) => task.desiredState === "running" && wasAssigned(task),
  );
  return summary.running.length + summary.starting.length + released.length > 0;
}

/**
 * Whether the service has run in this deployment, so that a later rollback may keep this version of
 * it.
 */
export function hasRunIn(rollout: Rollout, name: string): boolean {
  return ranWell(rollout, name) || (!rollout.isRollback && hasStartedNewTasks(rollout, name));
}
