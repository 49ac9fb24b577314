import type { Slot } from "../members/directory.ts";
import type { Roster } from "../members/roster.ts";

/**
 * The successor of this node on a ring, ordered by the hash of names. Each member is the successor
 * of exactly one other, so each is probed in every interval. The result is cached until it changes.
 */
export class Neighbour {
  readonly #roster: Roster;
  #slot: Slot | undefined;

  constructor(roster: Roster) {
    this.#roster = roster;
  }

  /** Returns the successor, or undefined if there is no other member. */
  get(): Slot | undefined {
    if (this.#slot === undefined || !this.#roster.isActive(this.#slot)) {
      this.#slot = this.#find((slot) => this.#roster.isActive(slot));
    }
    return this.#slot;
  }

  /**
   * The nearest successor that is not suspect. Its own predecessor may be dead, and then no other
   * member watches it.
   */
  firstAlive(): Slot | undefined {
    const next = this.get();
    if (next === undefined || this.#roster.isAlive(next)) return next;
    return this.#find((slot) => this.#roster.isAlive(slot));
  }

  /** Updates the cached successor after a member was added, revived or forgotten. */
  changed(slot: Slot): void {
    const isHeld = this.#roster.isActive(slot);
    if (!isHeld && slot === this.#slot) this.#slot = undefined;
    if (!isHeld || this.#slot === undefined) return;
    if (this.#distance(slot) < this.#distance(this.#slot)) this.#slot = slot;
  }

  #find(isWanted: (slot: Slot) => boolean): Slot | undefined {
    const roster = this.#roster;
    let nearest: Slot | undefined;
    roster.each((slot) => {
      if (slot === roster.self || !isWanted(slot)) return;
      if (nearest === undefined || this.#distance(slot) < this.#distance(nearest)) nearest = slot;
    });
    return nearest;
  }

  #distance(slot: Slot): number {
    const { directory, self } = this.#roster;
    return (directory.hashOf(slot) - directory.hashOf(self)) >>> 0;
  }
}
