import type { MoveAttempt } from "@waggle/swarm-state";
import { type Cancellable, Locks } from "../../base/locks.ts";
import { isLater, rethrow } from "./engine-calls.ts";

/** A request for a volume lock. */
export type LockRequest = MoveAttempt & Cancellable;

/**
 * A request that counts as later than every attempt of the move, and so aborts the one before it.
 */
export function afterAllAttempts(moveId: string): LockRequest {
  return { moveId, attempt: Infinity };
}

/** A lock for each volume, so that its changes run one after the other. */
export class VolumeLocks extends Locks<LockRequest> {
  /**
   * Runs `work` when all earlier work on the volume has ended. If the work just before it belongs
   * to an earlier attempt of the same move, that work is aborted.
   * @throws TaskAccessError
   */
  override withLock<T>(
    name: string,
    request: LockRequest,
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const previous = this.claimsOn(name).at(-1);
    if (previous !== undefined && isLater(request, previous.request)) previous.controller.abort();
    return super.withLock(name, request, work).catch(rethrow);
  }
}
