import type { Change, Service, Task, Transaction, View, Volume } from "@waggle/swarm-state";
import {
  isOneOff,
  STACK_LABEL,
  STANDBY_FAILOVER_LABEL,
  startsUnhealthy,
} from "@waggle/swarm-state/internal";
import { deepEqual } from "../../../internal/deep-equal.ts";
import type { LeaderContext, LeaderReconciler } from "../../../loop/reconcilers.ts";
import { draftTask } from "../../../planner/new-task.ts";
import {
  groupReplicas,
  isPresent,
  readReplica,
  type ReplicaName,
  replicaOf,
} from "../../../planner/replicas.ts";
import { restartLoopAfter } from "../../../planner/restart-loop.ts";
import { isLive, mayStillRun } from "../../../planner/task-predicates.ts";
import { phaseOf } from "../../../planner/updater/update-progress.ts";
import { hasReferences } from "../../../rules/references.ts";
import { deployedServices } from "../../../rules/stack-members.ts";
import { servicesOf } from "../../volumes/views.ts";
import { stopForVolume } from "../../volumes/writes.ts";
import { Recovery } from "./steps.ts";

/** The delay in which the changes of a service's tasks gather for one pass. */
const RECONCILE_SPACING_MS = 100;

/**
 * Brings back the services of a stack with automatic failover, when no user is there to do that. A
 * key is the id of a service.
 */
export function createRecoveryReconciler({
  store,
  clock,
  newId,
}: Pick<LeaderContext, "store" | "clock" | "newId">): LeaderReconciler {
  /** The services with a task that waits for a missing member of its cluster. */
  const awaitingMember = new Set<string>();

  async function reconcile(id: string, signal: AbortSignal): Promise<number | undefined> {
    awaitingMember.delete(id);
    const view = store.view();
    const service = view.get("service", id);
    const recovery = service && !isOneOff(service.spec) ? Recovery.of(view, service) : undefined;
    if (service === undefined || recovery === undefined) return undefined;
    const replicas = groupReplicas(service, view.tasksOfService(id));
    // The orchestrator is about to remove replicas, and must not miss a new task of one of them.
    const { mode } = service.spec;
    if (mode.type === "replicated" && replicas.filter(isPresent).length > mode.replicas) {
      return clock.now() + RECONCILE_SPACING_MS;
    }
    let nextMs = Infinity;
    // Each step has its own transaction, so that a service of any size fits.
    for (const replica of replicas.filter((each) => recovery.stepFor(each, clock.now()))) {
      signal.throwIfAborted();
      const atMs = await store.update((tx) => takeStep(tx, service, replica, newId));
      if (atMs === Infinity) awaitingMember.add(id);
      nextMs = Math.min(nextMs, atMs ?? Infinity);
    }
    return nextMs;
  }

  function keysOf(change: Change, view: View): Iterable<string> {
    if (view.countBy("volume", "state", "standby") === 0) return [];
    const { object } = change;
    if (object.kind === "task") {
      // A task that stays on a returned node may have missed its step.
      const hasReturned = change.type === "update" && (change.previous as Task).mayStay === true;
      return hasReturned || mayNeedStep(object)
        ? [object.serviceId, ...awaitingMember]
        : awaitingMember;
    }
    if (object.kind === "node") return awaitingMember;
    if (object.kind === "stack") return idsOf(askingServices(view, object.name), view);
    if (object.kind !== "volume" || change.type !== "update") return [];
    const hasNews = !deepEqual((change.previous as Volume).standby?.outage, object.standby?.outage);
    return hasNews ? idsOf(servicesOf(view, object.name), view) : [];
  }

  return {
    name: "recovery",
    describe: (id, view) =>
      `restart service ${view.get("service", id)?.spec.name ?? id} after an outage`,
    concerns: (id, { services }) => services.some((service) => service.id === id),
    allKeys: (view) => idsOf(askingServices(view), view),
    keysOf,
    spacingMs: () => RECONCILE_SPACING_MS,
    reconcile,
  };
}

/** Takes the replica's step if it is due. Otherwise returns its time. */
function takeStep(
  tx: Transaction,
  service: Service,
  name: ReplicaName,
  newId: () => string,
): number | undefined {
  if (tx.get("service", service.id)?.version !== service.version) return tx.nowMs;
  const step = Recovery.of(tx, service)?.stepFor(readReplica(tx, service, name), tx.nowMs);
  if (step === undefined || step.atMs > tx.nowMs) return step?.atMs;
  const { type, task } = step;
  if (type === "start") startAgain(tx, service, task, newId);
  else if (type === "stop") stopForVolume(tx, task);
  else tx.update({ ...task, restarts: 0 });
  return undefined;
}

function startAgain(tx: Transaction, service: Service, task: Task, newId: () => string): void {
  // As in the orchestrator, a paused update does not spread.
  const isPaused = phaseOf(service.updateStatus) === "paused";
  const draft = draftTask({ view: tx, service, newId, nowMs: tx.nowMs }, replicaOf(task), {
    waits: mayStillRun(tx, task),
    restarts: 0,
    like: isPaused && hasReferences(tx, task.spec) ? task : undefined,
    restartLoop: restartLoopAfter(task, task.status.appliedAtMs),
  });
  tx.create<Task>(draft);
}

/** Whether the change of a task alone can make a step necessary. Most changes cannot. */
function mayNeedStep(task: Task): boolean {
  const { condition, maxAttempts } = task.spec.restart;
  const isLimited = condition === "none" || maxAttempts > 0;
  return (isLimited && (!isLive(task) || (task.restarts ?? 0) > 0)) || startsUnhealthy(task);
}

/** The services that ask for automatic failover. Default: of all stacks. */
function askingServices(view: View, stack?: string): Service[] {
  return [...view.listBy("service", "label", `${STANDBY_FAILOVER_LABEL}=auto`)].filter(
    ({ spec }) => stack === undefined || spec.labels[STACK_LABEL] === stack,
  );
}

/** The ids of these services, and of the others in their stacks. */
function idsOf(services: readonly Service[], view: View): string[] {
  const stacks = new Set(services.flatMap(({ spec }) => spec.labels[STACK_LABEL] ?? []));
  const members = [...stacks].flatMap((stack) => deployedServices(view, stack));
  return [...services, ...members].map(({ id }) => id);
}
