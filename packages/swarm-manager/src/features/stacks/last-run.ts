import { isJob } from "../../control/methods/service.ts";
import { wasAssigned } from "../../planner/task-facts.ts";
import type { Rollout } from "./rollout.ts";

/** Whether the service became ready in this deployment. A job or a set-up that has ended does not count. */
export function ranWell(rollout: Rollout, name: string): boolean {
  const spec = rollout.services.get(name)?.spec;
  if (spec === undefined || isJob(spec) || rollout.progress.get(name)?.state !== "ready")
    return false;
  const survey = rollout.survey(name);
  return survey !== undefined && survey.wanted > survey.completed;
}

/** Whether a new task of this deployment runs, or starts without a crash so far. It may be converting its data. */
export function isUnderWay(rollout: Rollout, name: string): boolean {
  const { state, hasNewTasks } = rollout.progress.get(name) ?? {};
  const survey = rollout.survey(name);
  if (state === "ready" || hasNewTasks !== true || survey === undefined) return false;
  if (survey.failures.length > 0) return state === "updating" && survey.running.length > 0;
  // A node starts a container a moment before the managers learn of it.
  const released = survey.waiting.filter(
    (task) => task.desiredState === "running" && wasAssigned(task),
  );
  return survey.running.length + survey.starting.length + released.length > 0;
}

/** Whether a later rollback can return to the service as this deployment has it. */
export function hasRunIn(rollout: Rollout, name: string): boolean {
  return ranWell(rollout, name) || (!rollout.isRollback && isUnderWay(rollout, name));
}
