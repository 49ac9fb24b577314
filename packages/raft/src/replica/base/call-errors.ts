import { isRaftError } from "@waggle/raft-core";
import { RaftNodeError } from "../../errors.ts";

/** Creates the error for every call on a node that was removed from its group. */
export function removedError(): RaftNodeError {
  return new RaftNodeError("not-a-member", "this node was removed from the group");
}

/** Creates the error for every call on a node that has stopped. */
export function stoppedError(failure?: unknown): RaftNodeError {
  return new RaftNodeError("stopped", whyStopped(failure), { cause: failure });
}

/** Names the error that has stopped a node, if there is one. */
export function whyStopped(failure: unknown): string {
  return failure instanceof Error ? `the node failed: ${failure.message}` : "the node is stopped";
}

/** Converts an error of the core to a RaftNodeError. Rethrows other errors. */
export function toNodeError(error: unknown): RaftNodeError {
  if (!isRaftError(error)) throw error;
  const { message, details } = error;
  switch (details.code) {
    case "no-leader":
      return new RaftNodeError("not-leader", message, { cause: error });
    case "not-leader":
      return new RaftNodeError("not-leader", message, { leader: details.leader, cause: error });
    case "transfer-in-progress":
    case "not-a-member":
    case "unsupported-change":
    case "invalid-argument":
      return new RaftNodeError(details.code, message, { cause: error });
    case "not-joint":
    case "no-transferee":
    case "unsupported-transfer":
      return new RaftNodeError("unsupported-change", message, { cause: error });
    case "uncommitted-limit":
    case "read-limit":
    case "change-in-flight":
    case "joint-configuration":
      return new RaftNodeError("overloaded", message, { cause: error });
    case "invalid-message":
    case "out-of-turn":
      throw error;
  }
}
