import { hasEnded, type Service, type View } from "@waggle/swarm-state";
import { isResult, type Replica } from "../replicas.ts";
import { isFinished } from "../restart-policy.ts";
import { mustLeaveNode } from "../task-predicates.ts";

/**
 * What to do with a replica:
 *
 * - `run`: it has a task, and after a failure a new one, if the restart policy allows it
 * - `keep`: it keeps its current task and gets no new one
 * - `stop`: its tasks are stopped and kept as history
 * - `remove`: its tasks are stopped and deleted
 */
export type Decision = "run" | "keep" | "stop" | "remove";

/**
 * Decides which replicas a service has. This is the only difference between service modes;
 * restarts, updates and history are the same for all.
 */
export interface Mode {
  /**
   * Decides on all replicas of the service: those in `replicas`, which have tasks, and missing
   * ones.
   */
  decideAll(
    view: View,
    service: Service,
    replicas: readonly Replica[],
  ): readonly (readonly [Replica, Decision])[];
  /** Decides on one replica. `undefined` if the decision depends on the others. */
  decideOne(view: View, service: Service, replica: Replica): Decision | undefined;
  /**
   * Replicas that can start now because others have ended. `changed` are the replicas with changed
   * tasks, on which {@link decideOne} has decided. Absent if replicas do not wait for each other.
   */
  startNext?(view: View, service: Service, changed: readonly Replica[]): readonly Replica[];
}

/**
 * What to do with a replica that belongs to the current run of a job. A node that was lost for a
 * while may report that its task completed after all; the replacement is then stopped.
 */
export function decideInRun(service: Service, replica: Replica): Decision {
  if (!replica.tasks.some((task) => isResult(service, task))) return "run";
  return replica.live.every(hasEnded) ? "keep" : "stop";
}

/**
 * Whether the replica still has a live task after the orchestrator has applied {@link decideInRun}.
 */
export function staysActive(view: View, service: Service, replica: Replica): boolean {
  const task = replica.live.at(-1);
  if (task === undefined || decideInRun(service, replica) !== "run") return false;
  const isOver = hasEnded(task) || mustLeaveNode(view, task);
  return !isOver || !isFinished(task, replica.tasks);
}
