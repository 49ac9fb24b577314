import { checkLimit } from "../core/options.ts";
import { StoreError } from "../core/errors.ts";
import type { Entry } from "./formats.ts";
import { QUOTA_BYTES_DEFAULT, QUOTA_OVERSHOOT_BYTES } from "./limits.ts";
import { sizeOf } from "./size.ts";
import type { ObjectState } from "./state.ts";

type SizedState = Pick<ObjectState, "bytes" | "tables">;

/**
 * Limits the size of the store. Only the writing member checks it, so members with different quotas
 * or releases cannot diverge.
 */
export class Quota {
  /** The growth from this member's transactions that are in flight. */
  reservedBytes = 0;
  readonly #state: SizedState;
  #bytes: number | undefined;

  constructor(state: SizedState, bytes: number | undefined) {
    if (bytes !== undefined && bytes !== Infinity) checkLimit("quotaBytes", bytes);
    this.#state = state;
    this.#bytes = bytes;
  }

  get bytes(): number {
    // A store of this size was filled without the default quota, and must stay writable.
    if (this.#state.bytes > QUOTA_BYTES_DEFAULT + QUOTA_OVERSHOOT_BYTES) this.#bytes ??= Infinity;
    return this.#bytes ?? QUOTA_BYTES_DEFAULT;
  }

  /** The bytes that an entry adds to the store; 0 if it frees as many or more. */
  growthOf({ changes }: Entry): number {
    let growth = 0;
    for (const change of changes) {
      if ("value" in change) growth += sizeOf(change);
      growth -= this.#state.tables.of(change.kind).get(change.id)?.bytes ?? 0;
    }
    return Math.max(0, growth);
  }

  /** Returns an error if the store may not grow by that many bytes. */
  findRefusal(growth: number): StoreError | undefined {
    const used = this.#state.bytes + this.reservedBytes;
    if (growth === 0 || used + growth <= this.bytes) return undefined;
    return new StoreError(
      "quota-exceeded",
      `the store uses ${used} of its ${this.bytes} bytes, and the transaction needs ${growth} more. Nothing was written. Delete objects, or raise quotaBytes`,
    );
  }
}
