import type { MoveAttempt } from "@waggle/swarm-state";
import { forwardAbort } from "@waggle/swarm-state/internal";
import { isLater, rethrow } from "./engine-calls.ts";

/** A request for a volume lock. Aborting `signal` cancels the work done under it. */
export interface LockRequest extends MoveAttempt {
  readonly signal?: AbortSignal | undefined;
}

/** Work that holds a lock, or waits for it. */
interface Claim {
  readonly request: LockRequest;
  readonly controller: AbortController;
  /** Resolves when the work has ended. Never rejects. */
  readonly ended: Promise<unknown>;
}

/**
 * A request that counts as later than every attempt of the move, and so aborts the one before it.
 */
export function afterAllAttempts(moveId: string): LockRequest {
  return { moveId, attempt: Infinity };
}

/** A lock for each volume, so that its changes run one after the other. */
export class VolumeLocks {
  /** The last claim of each volume, until its work has ended. */
  readonly #lastClaims = new Map<string, Claim>();

  isLocked(name: string): boolean {
    return this.#lastClaims.has(name);
  }

  /**
   * Runs `work` when all earlier work on the volume has ended. If the work just before it belongs
   * to an earlier attempt of the same move, that work is aborted.
   * @throws TaskAccessError
   */
  async withLock<T>(
    name: string,
    request: LockRequest,
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const previous = this.#lastClaims.get(name);
    if (previous !== undefined && isLater(request, previous.request)) previous.controller.abort();

    const controller = new AbortController();
    const stopForwarding = forwardAbort(request.signal, controller);
    const result = Promise.resolve(previous?.ended).then(() => work(controller.signal));
    const claim = { request, controller, ended: Promise.allSettled([result]) };
    this.#lastClaims.set(name, claim);

    await claim.ended;
    stopForwarding();
    if (this.#lastClaims.get(name) === claim) this.#lastClaims.delete(name);
    return result.catch(rethrow);
  }
}
