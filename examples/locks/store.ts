// The objects of the service, and the rules of locks.
import { once } from "node:events";
import type { LeadershipTerm } from "@waggle/raft";
import { defineKind, isStoreError, StoreError } from "@waggle/swarm-state/store";
import type { ObjectOf, ObjectStore, ObjectTransaction } from "@waggle/swarm-state/store";
import { z } from "zod";

export const kinds = {
  config: defineKind({ schema: z.string() }),
  lock: defineKind({
    schema: z.object({
      owner: z.string().min(1),
      ttl: z.number().min(1).max(86_400),
      token: z.int(),
    }),
    indexes: { owner: (lock) => lock.owner },
  }),
};

export type Store = ObjectStore<typeof kinds>;
type Transaction = ObjectTransaction<typeof kinds>;
type Lock = ObjectOf<typeof kinds, "lock">;

/**
 * Takes or renews a lock for `ttl` seconds. Returns its fencing token, which is greater for each
 * later holder.
 */
export function acquire(tx: Transaction, name: string, owner: string, ttl: number): number {
  const token = ownLock(tx, name, owner)?.value.token ?? tx.index + 1;
  tx.put("lock", name, { owner, ttl, token });
  return token;
}

/** Returns whether the owner had the lock. */
export function release(tx: Transaction, name: string, owner: string): boolean {
  return ownLock(tx, name, owner) !== undefined && tx.delete("lock", name);
}

function ownLock(tx: Transaction, name: string, owner: string): Lock | undefined {
  const lock = tx.get("lock", name);
  if (lock === undefined || lock.value.owner === owner) return lock;
  throw new StoreError("exists", `${lock.value.owner} holds the lock ${name}`);
}

/**
 * The leader deletes a lock after it has seen the same version for the whole `ttl`. So the clocks
 * of members need not agree. A new leader starts to count again, and a deposed one cannot delete a
 * lock that was renewed.
 */
export async function expireLocks(store: Store, { signal }: LeadershipTerm): Promise<void> {
  const timers = new Map<string, NodeJS.Timeout>();
  const expire = ({ id, version }: Lock) => {
    store
      .update((tx) => tx.delete("lock", id, { version }))
      .catch((error: unknown) => {
        if (isStoreError(error) && error.code === "out-of-sequence") return;
        console.error(`the lock ${id} has not expired yet: ${String(error)}`);
        restartTimer(id);
      });
  };
  const restartTimer = (id: string) => {
    clearTimeout(timers.get(id));
    const lock = store.view().get("lock", id);
    if (lock === undefined || signal.aborted) timers.delete(id);
    else timers.set(id, setTimeout(expire, lock.value.ttl * 1_000, lock));
  };
  for (const { id } of store.view().list("lock")) restartTimer(id);
  const unsubscribe = store.subscribe(({ changes }) => {
    for (const { object } of changes) if (object.kind === "lock") restartTimer(object.id);
  });
  if (!signal.aborted) await once(signal, "abort");
  unsubscribe();
  for (const timer of timers.values()) clearTimeout(timer);
}
