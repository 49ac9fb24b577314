import { TaskAccessError } from "@waggle/swarm-state";
import { Locks } from "../../base/locks.ts";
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

/** Serializes the operations on each copy store. */
export class StoreLocks extends Locks<StoreUse> {
  /** @throws TaskAccessError */
  override async withLock<T>(
    storeId: string,
    use: StoreUse,
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const { kind } = use;
    const earlier = this.claimsOn(storeId);
    const isRead = earlier.some(({ request }) => request.kind === "read");
    if (isRead && (kind === "change" || kind === "check")) {
      throw new TaskAccessError("unavailable", "a restore or an export is reading the copy", {
        reason: "store-is-read",
      });
    }
    for (const { request, controller } of earlier) {
      if (CANCELLED_KINDS[kind].includes(request.kind)) controller.abort();
    }
    return super.withLock(storeId, use, work).catch(rethrow);
  }
}
