// Runs that were lost with their node. Nobody knows whether they still run or have done their work,
// so no deployment starts them again before a user has accepted that.
import type { Service, StackService, Task, Transaction, View } from "@waggle/swarm-state";
import { runsImmediately } from "../../control/methods/service.ts";
import { hasSameSpec } from "../../planner/dirty-tasks.ts";
import { groupReplicas } from "../../planner/replicas.ts";
import { hadToLeaveNode, hasCompleted } from "../../planner/restart-policy.ts";
import { lacksResult, needsCommand } from "../../planner/single-runs.ts";
import { mayStillRun } from "../../planner/task-predicates.ts";
import { JOB_MAY_RUN, lostRunAdvice, whereItMayRun } from "../../rules/lost-run-advice.ts";
import { deployedServices } from "../../rules/stack-members.ts";
import type { DeployRequest, Hazard } from "./api.ts";
import type { Rollout } from "./rollout.ts";

/**
 * A task of the service that had to leave its node, and has not reported its end. Global services
 * have none: their replacement runs on the same node, after that report.
 */
export function lostRunOf(view: View, service: Service): Task | undefined {
  if (service.spec.task.restart.condition !== "none") return undefined;
  return groupReplicas(service, view.tasksOfService(service.id))
    .flatMap(({ slot, finished }) => (slot === 0 ? [] : (finished ?? [])))
    .find((task) => needsCommand(service, task) && hadToLeaveNode(task) && lacksResult(task));
}

/** Says why a lost run is not repeated, and how to decide. */
export function lostRunText(view: View, task: Task): string {
  return `${whereItMayRun(view, task)}. ${lostRunAdvice(view, task)}`;
}

/** {@link lostRunText}, if the service has a lost run whose node cannot report. */
export function unreachableText(view: View, service: Service): string | undefined {
  const task = lostRunOf(view, service);
  return task === undefined || mayStillRun(view, task) ? undefined : lostRunText(view, task);
}

/** A deployment runs each lost job again, or forgets it. A rollback does neither. */
export function lostRunHazards(view: View, { name, spec }: DeployRequest): Hazard[] {
  return (spec === undefined ? [] : unreachableRuns(view, name)).map((task) => ({
    code: JOB_MAY_RUN,
    message: `${task.service.name} ${whereItMayRun(view, task)}, so it could run twice at once. ${lostRunAdvice(view, task, "accept this")}.`,
  }));
}

/** The lost runs that the request gives up. */
export function givenUpRuns(view: View, { name, spec, accept = [] }: DeployRequest): Task[] {
  return spec !== undefined && accept.includes(JOB_MAY_RUN) ? unreachableRuns(view, name) : [];
}

/** Removes the jobs of those runs, which records the decision. The deployment recreates them. */
export function giveUpJobs(tx: Transaction, request: DeployRequest): void {
  for (const { serviceId, jobIteration } of givenUpRuns(tx, request)) {
    if (jobIteration !== undefined) tx.delete("service", serviceId);
  }
}

/**
 * Whether a rollback leaves the service alone, because restoring it would repeat a run. Besides
 * jobs, these are the services without restarts whose run was lost, or that have completed with the
 * restored spec before.
 */
export function isSkippedByRollback(
  { view, isRollback }: Rollout,
  { spec }: StackService,
): boolean {
  if (!isRollback) return false;
  if (runsImmediately(spec)) return true;
  const live = view.byName("service", spec.name);
  if (live === undefined || spec.task.restart.condition !== "none") return false;
  if (lostRunOf(view, live) !== undefined) return true;
  const { container } = spec.task;
  return [...view.tasksOfService(live.id)].some((task) => {
    if (task.desiredState === "remove" || !needsCommand(live, task)) return false;
    // A revision refers to these by name, and a task by id.
    const { secrets, configs } = task.spec.container;
    const restored = { ...task.spec, container: { ...container, secrets, configs } };
    return hasCompleted(task) && hasSameSpec(task.spec, restored);
  });
}

function unreachableRuns(view: View, stack: string): Task[] {
  return deployedServices(view, stack)
    .flatMap((service) => lostRunOf(view, service) ?? [])
    .filter((task) => !mayStillRun(view, task));
}
