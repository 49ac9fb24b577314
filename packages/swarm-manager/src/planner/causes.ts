import type { NodeStatus, StopCause, Task, TaskOrigin, UpdateFailure } from "@waggle/swarm-state";
import { UPDATE_ERROR_CHARS_MAX } from "./limits.ts";

/**
 * `NodeStatus.message` of a node that is down, by cause. These texts are the stored form of the
 * cause, so never reword them. A field beside the message would go wrong, because a leader of
 * 0.30.0 keeps it when it writes another message.
 */
export const DOWN_MESSAGES = {
  shutDown: "node shut down",
  declaredDead: "heartbeat failure: reported dead by gossip",
  unknownToLeader: "heartbeat failure: no session, and not alive in gossip",
  onlyGossip: "heartbeat failure: no session, although alive in gossip",
  silent: "heartbeat failure: session silent, although alive in gossip",
  unreachable: "heartbeat failure: session lost, and not alive in gossip",
  notRestarted: "heartbeat failure: not back from a restart",
} as const;

/**
 * Whether the status or verdict says that the node was shut down on purpose, together with its
 * tasks.
 */
export function wasShutDown({ message }: Pick<NodeStatus, "message">): boolean {
  return message === DOWN_MESSAGES.shutDown;
}

const MOVES: ReadonlySet<StopCause> = new Set<StopCause>([
  "node-down",
  "node-drained",
  "node-removed",
  "constraints",
  "resources",
  "rebalance",
]);

/**
 * The value of `Task.movedFrom` for the task that replaces `old`, which is stopped because of
 * `cause`.
 */
export function originOf(old: Task, cause: StopCause | undefined): TaskOrigin | undefined {
  // Tasks of global services do not move.
  const moves = old.slot !== 0 && old.nodeId !== "" && cause !== undefined && MOVES.has(cause);
  return moves ? { nodeId: old.nodeId, cause } : undefined;
}

/** The value of `UpdateStatus.failure`. */
export function failureOf({ id, nodeId, status }: Task): UpdateFailure {
  const error = status.error.slice(0, UPDATE_ERROR_CHARS_MAX);
  return { taskId: id, nodeId, error, atMs: status.appliedAtMs };
}
