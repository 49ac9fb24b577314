import { ACCUSERS_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { flag, number, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { count, shortText } from "./fields.ts";

const STOP_CAUSES = [
  "node-down",
  "node-drained",
  "node-removed",
  "constraints",
  "resources",
  "node-unsuitable",
  "rebalance",
  "update",
  "rollback",
  "restore",
  "duplicate",
  "job-restarted",
  "job-completed",
  "volume",
] as const;

/**
 * Why the managers stopped a task:
 *
 * - `node-down`, `node-drained`, `node-removed`: the state of its node
 * - `constraints`: its node does not meet the constraints
 * - `resources`: its node has fewer resources than before
 * - `node-unsuitable`: its node lacks the platform or a capability that it needs
 * - `rebalance`, `update`, `rollback`: a new task replaces it
 * - `restore`: it ran on the manager whose backup was restored
 * - `duplicate`: an update left two tasks in its replica, and the other one stays
 * - `job-restarted`: it belongs to an earlier run of its job
 * - `job-completed`: another task of its replica has completed, or the run of its scheduled job is
 *   over
 * - `volume`: its volume is moved, replaced or released (unpinned), or a service in its
 *   `depends_on` has come back from an outage
 */
export type StopCause = (typeof STOP_CAUSES)[number];

/** The node that a replica had to leave. */
export interface TaskOrigin {
  readonly nodeId: string;
  readonly cause: StopCause;
}

/**
 * The task that made an update pause or roll back. The task itself may be deleted with the history
 * of its replica.
 */
export interface UpdateFailure {
  readonly taskId: string;
  readonly nodeId: string;
  /** The start of the task's error. Empty if the task completed. */
  readonly error: string;
  readonly atMs: number;
}

/** A restart loop: a replica's tasks keep exiting, each soon after the previous one. */
export interface RestartLoop {
  /** The first failure of the loop. Later errors are often just its consequence. */
  readonly first: UpdateFailure;
  readonly count: number;
}

/** The evidence on which the leader marked a node as down. Times are from the leader's clock. */
export interface NodeOutage {
  readonly atMs: number;
  /** `NodeStatus.message` at that time. */
  readonly message: string;
  /** Absent if the leader knew of no session, or if it was still open. */
  readonly sessionLostAtMs?: number | undefined;
  /**
   * Id of the node that first suspected it in gossip. Absent if there was no suspicion, or that
   * node is unknown.
   */
  readonly suspectedBy?: string | undefined;
  /** Ids of the first nodes that confirmed the suspicion. */
  readonly confirmedBy?: readonly string[] | undefined;
  /** Id of the node that declared it dead in gossip. This can happen after `atMs`. */
  readonly declaredBy?: string | undefined;
  /**
   * Whether the node's tasks are not replaced yet, because many nodes failed at once. Counts only
   * while it is down.
   */
  readonly isHeld?: boolean | undefined;
}

export const stopCauseSchema: Schema<StopCause> = oneOf(STOP_CAUSES);

export const taskOriginSchema: Schema<TaskOrigin> = record<TaskOrigin>({
  nodeId: shortText,
  cause: stopCauseSchema,
});

export const updateFailureSchema: Schema<UpdateFailure> = record<UpdateFailure>({
  taskId: shortText,
  nodeId: shortText,
  error: shortText,
  atMs: number(),
});

export const restartLoopSchema: Schema<RestartLoop | undefined> = optional(
  record<RestartLoop>({ first: updateFailureSchema, count }),
);

export const nodeOutageSchema: Schema<NodeOutage> = record<NodeOutage>({
  atMs: number(),
  message: shortText,
  sessionLostAtMs: optional(number()),
  suspectedBy: optional(shortText),
  confirmedBy: optional(list(shortText, ACCUSERS_MAX)),
  declaredBy: optional(shortText),
  // Needs no new state version: a leader that does not know it replaces the tasks immediately.
  isHeld: optional(flag),
});
