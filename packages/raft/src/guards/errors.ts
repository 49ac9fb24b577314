import { isRaftNodeError, RaftNodeError } from "../errors.ts";

/**
 * Creates the error for a state machine that violates its contract. `what` begins with the method
 * name.
 */
export function stateMachineContractError(what: string, cause?: unknown): RaftNodeError {
  return new RaftNodeError("state-machine", `the state machine's ${what}`, {
    outcome: "unknown",
    cause,
  });
}

/**
 * Wraps an error thrown by a state machine method, unless it already describes a contract
 * violation.
 */
export function machineFailure(method: string, cause: unknown): RaftNodeError {
  if (isRaftNodeError(cause) && cause.code === "state-machine") return cause;
  return stateMachineContractError(`${method} failed: ${String(cause)}`, cause);
}

/** The error for a store that breaks its contract. `what` begins with the method. */
export function storeContractError(what: string): RaftNodeError {
  const message = `the store's ${what}. Test the store with @waggle/raft-storage/testing`;
  return new RaftNodeError("storage", message, { outcome: "unknown" });
}

/** Aborts a snapshot that must not be stored. The node keeps its log, and continues. */
export class SnapshotRejectedError extends RaftNodeError {
  constructor(what: string) {
    super("state-machine", `the state machine's snapshot ${what}`);
  }
}
