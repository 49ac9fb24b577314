import type { CallOptions } from "../../node.ts";
import type { Replica } from "../replica.ts";
import { RaftNodeError } from "../../errors.ts";
import { removedError, stoppedError } from "../base/call-errors.ts";

/** The parts of the replica that a call needs to wait for the main loop. */
export type CallParts = Pick<Replica, "options" | "state" | "failure" | "turn">;

/**
 * Throws if a call cannot continue.
 * @throws RaftNodeError `not-a-member`, `stopped`, `aborted` (refused).
 */
export function checkCall(replica: CallParts, { signal }: CallOptions): void {
  if (replica.state === "removed") throw removedError();
  if (replica.state !== "running") throw stoppedError(replica.failure);
  if (signal?.aborted !== true) return;
  const cause: unknown = signal.reason;
  throw new RaftNodeError("aborted", "the caller aborted the call", { cause });
}
