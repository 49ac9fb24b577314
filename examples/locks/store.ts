// The objects of the service. Each lock is an election, whose object names the owner.
import { defineKind, isStoreError, type ObjectView, type Store, StoreError } from "@waggle/store";
import { z } from "zod";
import type { Request } from "./http.ts";

export const kinds = {
  config: defineKind({ schema: z.string() }),
  lock: defineKind({
    schema: z.object({ owner: z.string().min(1), ttl: z.number().min(1).max(86_400) }),
    indexes: { owner: (lock) => lock.owner },
  }),
};

export type LockStore = Store<typeof kinds>;

/** Takes or renews a lock, and returns its fencing token. */
export async function acquire(store: LockStore, { name, query }: Request, signal: AbortSignal) {
  const { owner = "", ttl = 10, wait = 0 } = query;
  const options = { ttlMs: ttl * 1_000, keepAlive: false };
  const waiting = wait > 0 ? { timeoutMs: wait * 1_000, signal } : { wait: false };
  for (;;) {
    const lock = store.view().get("lock", name);
    try {
      if (lock !== undefined && lock.lease === undefined) {
        // Earlier versions of this service wrote locks without a lease.
        const lease = await store.grantLease({ ...options, ttlMs: lock.value.ttl * 1_000 });
        await store.update((tx) => tx.put("lock", name, lock.value, { ...lock, lease }));
      } else if (lock?.value.owner === owner) {
        await store.renewLease(lock.lease!, { ttlMs: options.ttlMs });
        return lock.lease;
      } else {
        return (await store.campaign("lock", name, { owner, ttl }, { ...options, ...waiting }))
          .token;
      }
    } catch (error) {
      // The view may have been stale. Try again, unless another owner holds the lock.
      const code = isStoreError(error) && error.code;
      if (code === "exists") ownLock(store.view(), name, owner);
      else if (code !== "lease-ended" && code !== "out-of-sequence") throw error;
    }
  }
}

export function ownLock(view: ObjectView<typeof kinds>, name: string, owner: string) {
  const lock = view.get("lock", name);
  if (lock === undefined || lock.value.owner === owner) return lock;
  throw new StoreError("exists", `${lock.value.owner} holds the lock ${name}`);
}
