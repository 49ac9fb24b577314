import { forwardAbort } from "@waggle/swarm-state/internal";

/** A request for a lock. Aborting `signal` cancels the work done under it. */
export interface Cancellable {
  readonly signal?: AbortSignal | undefined;
}

/** Work that holds a lock, or waits for it. */
interface Claim<Request> {
  readonly request: Request;
  readonly controller: AbortController;
  /** Resolves when the work has ended. Never rejects. */
  readonly ended: Promise<unknown>;
}

/** A lock for each key, so that the work on a key runs in the order of the requests. */
export class Locks<Request extends Cancellable = Cancellable> {
  readonly #claims = new Map<string, readonly Claim<Request>[]>();

  isLocked(key: string): boolean {
    return this.#claims.has(key);
  }

  /** Runs `work` when all earlier work on the key has ended, even if that failed. */
  async withLock<T>(
    key: string,
    request: Request,
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const earlier = this.claimsOn(key);
    const controller = new AbortController();
    const stopForwarding = forwardAbort(request.signal, controller);
    const result = Promise.resolve(earlier.at(-1)?.ended).then(() => work(controller.signal));
    const claim = { request, controller, ended: Promise.allSettled([result]) };
    this.#claims.set(key, [...earlier, claim]);

    await claim.ended;
    stopForwarding();
    const others = this.claimsOn(key).filter((other) => other !== claim);
    if (others.length > 0) this.#claims.set(key, others);
    else this.#claims.delete(key);
    return result;
  }

  /** The work that holds the lock or waits for it, oldest first. */
  protected claimsOn(key: string): readonly Claim<Request>[] {
    return this.#claims.get(key) ?? [];
  }
}
