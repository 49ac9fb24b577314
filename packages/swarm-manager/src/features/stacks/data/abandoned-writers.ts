// What must stop before a rollback swaps the data. A task can write over the network, without
// mounting a volume.
import { hasEnded, type Service, type Transaction, type View } from "@waggle/swarm-state";
import { isOneOff, STACK_LABEL } from "@waggle/swarm-state/internal";
import { runsImmediately } from "../../../control/methods/service.ts";
import { precondition } from "../../../errors.ts";
import { isTaskDirty } from "../../../planner/dirty-tasks.ts";
import { mayStillRun, wasAssigned } from "../../../planner/task-predicates.ts";
import { findStack, membersOf } from "../../../rules/stack-members.ts";
import { namedNode } from "../../../rules/format.ts";
import type { DeployRequest, Hazard } from "../api.ts";
import { isReplaced } from "../earlier-jobs.ts";
import type { Rollout } from "../rollout.ts";
import { updateStackService, type WriteContext } from "../write-service.ts";

/**
 * Stops the services that the rollback changes, scheduled runs and one-off commands. It also
 * removes the jobs that have run since the point, so that the next deployment runs them again.
 * Returns the ids of the services whose tasks must end.
 */
export function stopWriters(context: WriteContext, pointAtMs: number): string[] {
  const { tx, rollout } = context;
  const writers = membersOf(tx, "service", rollout.name).filter((service) => {
    if (isInterrupted(tx, service)) return true;
    if (runsImmediately(service.spec)) {
      return (service.jobStatus?.startedAtMs ?? Infinity) >= pointAtMs;
    }
    return isReplaced(rollout, service) || hasOutdatedTask(tx, service);
  });
  for (const service of writers) {
    const { spec } = service;
    if (spec.mode.type !== "replicated" || runsImmediately(spec)) remove(tx, rollout, service);
    else {
      updateStackService(context, service, {
        spec: { ...spec, mode: { ...spec.mode, replicas: 0 } },
      });
    }
  }
  return [...new Set([...writers.map(({ id }) => id), ...removedServices(tx, rollout.name)])];
}

export function runsAnyTask(view: View, serviceId: string): boolean {
  return [...view.tasksOfService(serviceId)].some((task) => mayStillRun(view, task));
}

/** Names the work that a rollback with data would stop half way. */
export function interruptionWarnings(view: View, stack: string): string[] {
  return membersOf(view, "service", stack)
    .filter((service) => isInterrupted(view, service))
    .map(
      ({ spec }) =>
        `The ${isOneOff(spec) ? "one-off command" : "job"} ${spec.name} is running, and is stopped half way.`,
    );
}

/**
 * The tasks on nodes that are down, which a rollback with data cannot stop. Such a node may only be
 * cut off from the managers.
 */
export function unreachableTaskHazards(
  view: View,
  { name: stack, withData }: DeployRequest,
): Hazard[] {
  if (withData !== true) return [];
  const servicesByNode = new Map<string, Set<string>>();
  for (const { id, spec } of membersOf(view, "service", stack)) {
    for (const task of view.tasksOfService(id)) {
      const isDown = view.get("node", task.nodeId)?.status.state === "down";
      if (!isDown || !wasAssigned(task) || hasEnded(task)) continue;
      servicesByNode.getOrInsertComputed(task.nodeId, () => new Set()).add(spec.name);
    }
  }
  return [...servicesByNode].map(([nodeId, services]) => ({
    code: "unreachable-writer",
    message:
      `Node ${namedNode(view, nodeId).name} is down, so the rollback cannot stop its tasks of ${[...services].sort().join(", ")}.` +
      " If they still run, they may write to the restored data. Make sure that the machine is off.",
  }));
}

/**
 * Rejects a one-off command during a data rollback, because it could run the abandoned code.
 * @throws ControlError
 */
export function requireNoDataRollback(view: View, stack: string): void {
  const { state, data } = findStack(view, stack)?.deployment ?? {};
  if (state !== "deploying" || data === undefined) return;
  throw precondition(
    `stack ${stack} is being rolled back with its data. Nothing was started. Try again when that has ended.`,
  );
}

/**
 * Whether a data rollback interrupts the service's run. Even a run with the restored code would act
 * on what it has read from the abandoned data.
 */
function isInterrupted(view: View, { id, spec, schedule }: Service): boolean {
  if (isOneOff(spec)) return true;
  return schedule !== undefined && runsAnyTask(view, id);
}

/**
 * Whether the service still runs a task of an earlier spec. That happens if this rollback replaces
 * one without data, which updated the service but has not stopped its tasks yet.
 */
function hasOutdatedTask(view: View, service: Service): boolean {
  return [...view.tasksOfService(service.id)].some(
    (task) => mayStillRun(view, task) && isTaskDirty(service, task, view.get("node", task.nodeId)),
  );
}

/**
 * Lists the stack's removed services whose tasks are still stopping, such as a job that `--force`
 * has cancelled.
 */
function removedServices(view: View, stack: string): string[] {
  return [...view.servicesOfTasks({ label: `${STACK_LABEL}=${stack}` })].filter(
    (id) =>
      view.get("service", id) === undefined &&
      [...view.tasksOfService(id)].some(
        (task) => task.service.labels[STACK_LABEL] === stack && mayStillRun(view, task),
      ),
  );
}

function remove(tx: Transaction, { progress }: Rollout, { id, spec }: Service): void {
  tx.delete("service", id);
  const entry = progress.get(spec.name);
  if (entry !== undefined) progress.set(spec.name, { ...entry, serviceId: undefined });
}
