import type { Task, Transaction } from "@waggle/swarm-state";
import { isOneOff } from "@waggle/swarm-state/internal";
import { draftTask } from "../../planner/new-task.ts";
import { readReplica, replicaOf } from "../../planner/replicas.ts";
import { hasCompleted } from "../../planner/restart-policy.ts";
import { consumersOf } from "../../planner/volumes/pins.ts";

/**
 * Creates a new task for each replica that mounts the volume and has exhausted its restart policy.
 * The orchestrator starts the others. Jobs, one-off commands and programs that exited with 0 are
 * finished, and do not run again.
 */
export function restartConsumers(tx: Transaction, name: string, newId: () => string): void {
  for (const task of consumersOf(tx, name)) {
    const service = tx.get("service", task.serviceId);
    if (service?.spec.mode.type !== "replicated" || service.spec.mode.replicas === 0) continue;
    if (hasCompleted(task) || isOneOff(task.service)) continue;
    const replica = readReplica(tx, service, replicaOf(task));
    if (replica.finished?.id !== task.id) continue;
    const context = { view: tx, service, newId, nowMs: tx.nowMs };
    tx.create<Task>(draftTask(context, replica, { waits: false, restarts: 0 }));
  }
}
