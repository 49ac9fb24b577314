import { TaskAccessError } from "@waggle/swarm-state";
import { forwardAbort } from "@waggle/swarm-state/internal";
import { rethrow } from "../volumes/engine-calls.ts";

/**
 * The kind of lock that an operation needs on a copy store. Aborting `signal` cancels the
 * operation.
 *
 * - `change` cancels earlier operations, whose manager may be gone. It is refused while a `read`
 *   runs or waits.
 * - `read` serves a user. It waits for a `change`, and cancels a `check`.
 * - `check` waits, and cancels nothing.
 * - `unpack` cancels all earlier operations, because a service is waiting for it.
 */
export interface StoreUse {
  readonly kind: "change" | "read" | "check" | "unpack";
  readonly signal?: AbortSignal | undefined;
}

const CANCELLED_KINDS: Readonly<Record<StoreUse["kind"], readonly StoreUse["kind"][]>> = {
  change: ["change", "check", "unpack"],
  read: ["check"],
  check: [],
  unpack: ["change", "read", "check", "unpack"],
};

/** A call that holds the lock of a copy store, or waits for it. */
interface Claim {
  readonly kind: StoreUse["kind"];
  readonly controller: AbortController;
  /** Resolves when its work has ended. Never rejects. */
  readonly ended: Promise<unknown>;
}

/** Serializes the operations on each copy store. */
export class StoreLocks {
  /** By the id of the store, oldest first. */
  readonly #claims = new Map<string, readonly Claim[]>();

  isLocked(storeId: string): boolean {
    return this.#claims.has(storeId);
  }

  /** @throws TaskAccessError */
  async withLock<T>(
    storeId: string,
    { kind, signal }: StoreUse,
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const earlier = this.#claims.get(storeId) ?? [];
    const isRead = earlier.some((claim) => claim.kind === "read");
    if (isRead && (kind === "change" || kind === "check")) {
      throw new TaskAccessError("unavailable", "a restore or an export is reading the copy", {
        reason: "store-is-read",
      });
    }
    for (const claim of earlier) {
      if (CANCELLED_KINDS[kind].includes(claim.kind)) claim.controller.abort();
    }

    const controller = new AbortController();
    const stopForwarding = forwardAbort(signal, controller);
    const result = Promise.resolve(earlier.at(-1)?.ended).then(() => work(controller.signal));
    const claim = { kind, controller, ended: Promise.allSettled([result]) };
    this.#claims.set(storeId, [...earlier, claim]);

    await claim.ended;
    stopForwarding();
    const others = this.#claims.get(storeId)?.filter((other) => other !== claim) ?? [];
    if (others.length > 0) this.#claims.set(storeId, others);
    else this.#claims.delete(storeId);
    return result.catch(rethrow);
  }
}
