import { isRaftNodeError, RaftNodeError } from "../errors.ts";

/** The error for a mistake of the state machine. `what` begins with the method. */
export function machineMistake(what: string, cause?: unknown): RaftNodeError {
  return new RaftNodeError("state-machine", `the state machine's ${what}`, {
    outcome: "unknown",
    cause,
  });
}

/** The error for a method of the state machine that threw. Keeps one that names the mistake already. */
export function machineFailure(method: string, cause: unknown): RaftNodeError {
  if (isRaftNodeError(cause) && cause.code === "state-machine") return cause;
  return machineMistake(`${method} failed: ${String(cause)}`, cause);
}

/** The error for a store that breaks its contract. `what` begins with the method. */
export function storeMistake(what: string): RaftNodeError {
  const message = `the store's ${what}. Test the store with @waggle/raft-storage/testing`;
  return new RaftNodeError("storage", message, { outcome: "unknown" });
}

/** Ends a snapshot that must not be stored. The node keeps its log, and continues. */
export class DoubtfulSnapshot extends RaftNodeError {
  constructor(what: string) {
    super("state-machine", `the state machine's snapshot ${what}`);
  }
}
