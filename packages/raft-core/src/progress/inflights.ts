import type { LogIndex } from "../ids.ts";
import { assert } from "../internal/assert.ts";
import type { InflightLimits } from "../raft.ts";

const INITIAL_SLOTS = 4;

/**
 * The window of appends to one peer that are sent but not acknowledged. A ring buffer that grows on
 * demand, because most windows stay far below their limits.
 */
export class Inflights {
  #limits: InflightLimits;
  /**
   * The last index and the bytes of each append. The oldest is in slot `#first`; the ring wraps
   * around.
   */
  #lasts: LogIndex[] = [];
  #sizes: number[] = [];
  #first = 0;
  #count = 0;
  #bytes = 0;

  constructor(limits: InflightLimits) {
    this.#limits = limits;
  }

  get count(): number {
    return this.#count;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Whether the window is full. One append may exceed the byte limit; the next one then has to
   * wait.
   */
  get full(): boolean {
    return this.#count >= this.#limits.appends || this.#bytes >= this.#limits.bytes;
  }

  /** The last index in flight; 0 when there is none. */
  get last(): LogIndex {
    return this.#count === 0 ? (0 as LogIndex) : this.#lastAt(this.#count - 1);
  }

  /**
   * Changes the limits. Appends in flight stay in the window. If they exceed the new limits, it is
   * full until enough of them are acknowledged.
   */
  setLimits(limits: InflightLimits): void {
    this.#limits = limits;
  }

  add(last: LogIndex, bytes: number): void {
    assert(!this.full, "an append was sent with a full window");
    assert(this.last <= last, "in-flight indexes must rise");
    if (this.#count === this.#lasts.length) this.#grow();
    const slot = this.#slot(this.#count);
    this.#lasts[slot] = last;
    this.#sizes[slot] = bytes;
    this.#count += 1;
    this.#bytes += bytes;
  }

  /** Records entries that were merged into the newest append before it was sent. */
  extend(last: LogIndex, bytes: number): void {
    assert(this.#count > 0 && this.last <= last, "no append to extend");
    const slot = this.#slot(this.#count - 1);
    this.#lasts[slot] = last;
    this.#sizes[slot] = (this.#sizes[slot] ?? 0) + bytes;
    this.#bytes += bytes;
  }

  /** Removes all appends that an acknowledgement of `index` covers. */
  freeTo(index: LogIndex): void {
    while (this.#count > 0 && this.#lastAt(0) <= index) {
      this.#bytes -= this.#sizes[this.#first] ?? 0;
      this.#first = this.#slot(1);
      this.#count -= 1;
    }
  }

  clear(): void {
    this.#lasts = [];
    this.#sizes = [];
    this.#first = 0;
    this.#count = 0;
    this.#bytes = 0;
  }

  #slot(at: number): number {
    const slot = this.#first + at;
    return slot < this.#lasts.length ? slot : slot - this.#lasts.length;
  }

  #lastAt(at: number): LogIndex {
    const last = this.#lasts[this.#slot(at)];
    assert(last !== undefined, "a slot of the window is empty");
    return last;
  }

  /** Doubles the ring and moves its oldest append to slot 0. */
  #grow(): void {
    const { length } = this.#lasts;
    const free = Array.from({ length: Math.max(length, INITIAL_SLOTS) }, () => 0);
    const rotate = <T>(ring: readonly T[]): T[] => [
      ...ring.slice(this.#first),
      ...ring.slice(0, this.#first),
    ];
    this.#lasts = [...rotate(this.#lasts), ...(free as LogIndex[])];
    this.#sizes = [...rotate(this.#sizes), ...free];
    this.#first = 0;
  }
}
