import type { RandomSource } from "../../options.ts";
import type { Slot } from "./directory.ts";

const CAPACITY_MIN = 16;

/**
 * Round-robin order of all other members, reshuffled after each pass (lap). Each member is selected
 * once per pass, so the time between selections is bounded, unlike with independent random choices.
 */
export class MemberOrder {
  readonly #random: RandomSource;
  #slots = new Uint32Array(CAPACITY_MIN);
  #length = 0;
  #next = 0;
  /** Position for callers that take members round-robin, without laps. */
  #cursor = 0;

  constructor(random: RandomSource) {
    this.#random = random;
  }

  /** Inserts a new member at a random position in the rest of the current lap. */
  add(slot: Slot): void {
    if (this.#length === this.#slots.length) {
      const larger = new Uint32Array(2 * this.#length);
      larger.set(this.#slots);
      this.#slots = larger;
    }
    const place = this.#next + this.#draw(this.#length - this.#next + 1);
    this.#slots[this.#length] = this.#slots[place] ?? 0;
    this.#slots[place] = slot;
    this.#length += 1;
  }

  /** Removes a forgotten member. */
  remove(slot: Slot): void {
    const at = this.#slots.subarray(0, this.#length).indexOf(slot);
    if (at === -1) return;
    this.#slots.copyWithin(at, at + 1, this.#length);
    this.#length -= 1;
    if (at < this.#next) this.#next -= 1;
    if (at < this.#cursor) this.#cursor -= 1;
  }

  /** Returns the next matching member. Calls `onLap` after a complete lap. */
  next(isWanted: (slot: Slot) => boolean, onLap: () => void): Slot | undefined {
    for (let seen = 0; seen <= this.#length; seen += 1) {
      if (this.#next >= this.#length) {
        onLap();
        this.#shuffle();
      }
      const slot = this.#slots[this.#next];
      if (this.#length === 0 || slot === undefined) return undefined;
      this.#next += 1;
      if (isWanted(slot)) return slot;
    }
    return undefined;
  }

  /** Returns up to `count` different matching members, round-robin. */
  take(count: number, isWanted: (slot: Slot) => boolean): Slot[] {
    const taken: Slot[] = [];
    for (let seen = 0; seen < this.#length && taken.length < count; seen += 1) {
      if (this.#cursor >= this.#length) this.#cursor = 0;
      const slot = this.#slots[this.#cursor] ?? 0;
      this.#cursor += 1;
      if (isWanted(slot)) taken.push(slot);
    }
    return taken;
  }

  /**
   * Returns up to `count` different matching members, at random. In large clusters it gives up
   * after three attempts per member.
   */
  sample(count: number, isWanted: (slot: Slot) => boolean): Slot[] {
    const chosen: Slot[] = [];
    if (this.#length <= 4 * count) {
      const all = [...this.#slots.subarray(0, this.#length)].filter(isWanted);
      while (chosen.length < count && all.length > 0) {
        chosen.push(...all.splice(this.#draw(all.length), 1));
      }
      return chosen;
    }
    const triesMax = 3 * this.#length;
    for (let tries = 0; tries < triesMax && chosen.length < count; tries += 1) {
      const slot = this.#slots[this.#draw(this.#length)] ?? 0;
      if (!chosen.includes(slot) && isWanted(slot)) chosen.push(slot);
    }
    return chosen;
  }

  #shuffle(): void {
    this.#next = 0;
    for (let last = this.#length - 1; last > 0; last -= 1) {
      const other = this.#draw(last + 1);
      const held = this.#slots[last] ?? 0;
      this.#slots[last] = this.#slots[other] ?? 0;
      this.#slots[other] = held;
    }
  }

  #draw(below: number): number {
    return Math.floor(this.#random.next() * below);
  }
}
