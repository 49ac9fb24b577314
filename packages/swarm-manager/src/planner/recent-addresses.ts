import type { Task } from "@waggle/swarm-state";
import { addressKey } from "@waggle/swarm-state/internal";
import { RECENT_ADDRESSES_MAX } from "./limits.ts";

/**
 * Time after a task's end for which its address is not assigned again if others are free, because
 * DNS caches may still have it.
 */
const ADDRESS_COOLDOWN_MS = 30_000;

/**
 * Addresses that were in use until recently, including those of deleted tasks. They are only
 * avoided if possible, so a new leader can start without them.
 */
export class RecentAddresses {
  /** When each address was freed, by address key, oldest first. */
  readonly #freedAtMs = new Map<string, number>();

  /** Adds the addresses of a task that has ended or was deleted. */
  add({ addresses = [] }: Task, nowMs: number): void {
    for (const address of addresses) {
      const key = addressKey(address);
      this.#freedAtMs.delete(key);
      this.#freedAtMs.set(key, nowMs);
    }
    for (const key of this.#freedAtMs.keys()) {
      if (this.#freedAtMs.size <= RECENT_ADDRESSES_MAX) return;
      this.#freedAtMs.delete(key);
    }
  }

  has(key: string, nowMs: number): boolean {
    return isRecent(this.#freedAtMs.get(key), nowMs);
  }
}

/** Whether an address that was freed at this time should not be used yet. */
export function isRecent(freedAtMs: number | undefined, nowMs: number): boolean {
  return freedAtMs !== undefined && freedAtMs > nowMs - ADDRESS_COOLDOWN_MS;
}
