import { logOnce } from "../../guards/observers.ts";
import { STATE_HASH_TEXT_MAX, STATE_HASHES_MAX } from "../../limits.ts";
import type { ResolvedOptions } from "../../options.ts";
import type { StateHash } from "../../state-machine.ts";

/** The hash of a member's state after the entry at `index`. */
export interface IndexedHash extends StateHash {
  readonly index: number;
}

/**
 * The recent hashes of this member's state: one for each interval in which it applied entries.
 *
 * Members have different batches and intervals, but need hashes at the same indexes. So each one
 * keeps the index of its interval that is divisible by the highest power of two. To find that
 * index with few hashes, each checkpoint of an interval has a higher power than the last.
 */
export class StateHashes {
  readonly #stateHash: (() => unknown) | undefined;
  readonly #onError: (error: unknown) => void;
  #recent: readonly IndexedHash[] = [];
  /** The last hash of the current interval. */
  #candidate: IndexedHash | undefined;
  /** A power of two. The next checkpoint is a multiple of it. */
  #stride = 1;
  #intervalStart = 0;
  #takenIndex = 0;

  constructor({ stateMachine, logger }: Pick<ResolvedOptions, "stateMachine" | "logger">) {
    this.#stateHash = stateMachine.stateHash;
    this.#onError = logOnce(logger, "stateHash failed, so this member's state is not compared");
  }

  /** Oldest first. A change replaces the array. */
  get recent(): readonly IndexedHash[] {
    return this.#recent;
  }

  /** The next index at which the applier must call {@link StateHashes.take}. */
  checkpointAfter(index: number): number {
    if (this.#stateHash === undefined) return Infinity;
    return index - (index % this.#stride) + this.#stride;
  }

  /** Hashes the state, which must have exactly the entries up to `index`. Never throws. */
  take(index: number): void {
    this.#takenIndex = index;
    while (index % this.#stride === 0) this.#stride *= 2;
    try {
      const value = this.#stateHash?.();
      if (value === undefined) return;
      if (value instanceof Promise) value.catch(this.#onError);
      if (!isStateHash(value)) {
        throw new TypeError(
          `return { scheme, hash }, two strings of at most ${STATE_HASH_TEXT_MAX} characters, and no promise`,
        );
      }
      this.#candidate = { index, scheme: value.scheme, hash: value.hash };
    } catch (error) {
      this.#onError(error);
    }
  }

  endInterval({ applied, isIdle }: { readonly applied: number; readonly isIdle: boolean }): void {
    const count = applied - this.#intervalStart;
    if (count === 0 && isIdle && applied > this.#takenIndex) this.take(applied);
    if (this.#candidate !== undefined) {
      this.#recent = [...this.#recent, this.#candidate].slice(-STATE_HASHES_MAX);
    }
    this.#candidate = undefined;
    this.#intervalStart = applied;
    // At the same rate, the next interval has at least one multiple of this stride.
    this.#stride = 2 ** Math.floor(Math.log2(Math.max(1, count)));
  }
}

/** Whether the state machine or a peer has given a valid hash. */
export function isStateHash(value: unknown): value is StateHash {
  const { scheme, hash } = Object(value) as Record<string, unknown>;
  return [scheme, hash].every(
    (text) => typeof text === "string" && text.length <= STATE_HASH_TEXT_MAX,
  );
}
