import { assert } from "../helpers/assert.ts";

/**
 * Iterates over sorted ids. Stays correct while ids are added and removed, because each step
 * searches for the id after `last`.
 */
export interface IdCursor {
  /** The id that follows `last` in the cursor's direction. Start with the empty string. */
  after(last: string): string | undefined;
}

/** A cursor without ids. */
export const NO_IDS: IdCursor = { after: () => undefined };

/** Whether a cursor reaches `id` after `last`. The empty string is the start in both directions. */
export function follows(id: string, last: string, reverse: boolean): boolean {
  return reverse ? id < last || last === "" : id > last;
}

/** The one of two ids that a cursor reaches first. */
export function firstOf(
  a: string | undefined,
  b: string | undefined,
  reverse = false,
): string | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return follows(b, a, reverse) ? a : b;
}

/** A cursor over the ids of two cursors with the same direction. */
export function unionOf(a: IdCursor, b: IdCursor, reverse: boolean): IdCursor {
  return { after: (last) => firstOf(a.after(last), b.after(last), reverse) };
}

/**
 * A chunk is split at this length. Longer chunks make inserts slower; shorter ones make too many
 * chunks.
 */
const CHUNK_LENGTH_MAX = 512;

/**
 * A sorted set of ids, stored as a list of short sorted arrays. Insert, delete and search take
 * roughly logarithmic time.
 */
export class SortedIds {
  #chunks: string[][] = [];
  #size = 0;
  /** Increases with every change, so that cursors know when to search again. */
  #revision = 0;

  get size(): number {
    return this.#size;
  }

  add(id: string): void {
    const at = Math.max(0, this.#chunkFor(id));
    const chunk = this.#chunks[at];
    this.#revision += 1;
    this.#size += 1;
    if (chunk === undefined) {
      // Most sets stay small, and `push` would reserve capacity for 17 chunks.
      this.#chunks = [[id]];
      return;
    }
    const place = lowerBound(chunk, id);
    assert(chunk[place] !== id, "an added id is new");
    chunk.splice(place, 0, id);
    if (chunk.length > CHUNK_LENGTH_MAX) {
      this.#chunks.splice(at + 1, 0, chunk.splice(CHUNK_LENGTH_MAX / 2));
    }
  }

  delete(id: string): void {
    const at = this.#chunkFor(id);
    const chunk = this.#chunks[at];
    const place = chunk === undefined ? -1 : lowerBound(chunk, id);
    assert(chunk?.[place] === id, "a deleted id exists");
    this.#revision += 1;
    this.#size -= 1;
    chunk.splice(place, 1);
    if (chunk.length === 0) this.#chunks.splice(at, 1);
  }

  toArray(): string[] {
    // `flat` is many times slower.
    return ([] as string[]).concat(...this.#chunks);
  }

  /** Creates a cursor. It seeks at its first step and after a change, and otherwise walks. */
  cursor(reverse = false): IdCursor {
    return reverse ? this.#descending() : this.#ascending();
  }

  #ascending(): IdCursor {
    let chunk = 0;
    let place = 0;
    let revision = -1;
    return {
      after: (last) => {
        if (revision !== this.#revision) {
          revision = this.#revision;
          chunk = Math.max(0, this.#chunkFor(last));
          place = lowerBound(this.#chunks[chunk] ?? [], last);
        }
        for (;;) {
          const id = this.#chunks[chunk]?.[place];
          if (id !== undefined && id > last) return id;
          if (id === undefined) {
            if (chunk + 1 >= this.#chunks.length) return undefined;
            chunk += 1;
            place = 0;
          } else place += 1;
        }
      },
    };
  }

  #descending(): IdCursor {
    let chunk = 0;
    let place = 0;
    let revision = -1;
    return {
      after: (last) => {
        if (revision !== this.#revision) {
          revision = this.#revision;
          chunk = last === "" ? this.#chunks.length : this.#chunkFor(last);
          place = lowerBound(this.#chunks[chunk] ?? [], last) - 1;
        }
        for (;;) {
          const id = this.#chunks[chunk]?.[place];
          if (id !== undefined && follows(id, last, true)) return id;
          if (id === undefined) {
            if (chunk <= 0) return undefined;
            chunk -= 1;
            place = (this.#chunks[chunk]?.length ?? 0) - 1;
          } else place -= 1;
        }
      },
    };
  }

  /** The last chunk that starts at or before `id`; -1 if there is none. */
  #chunkFor(id: string): number {
    let low = 0;
    let high = this.#chunks.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#chunks[middle]?.[0] ?? "") <= id) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }
}

/** Position of the first id that is not less than `id`. */
function lowerBound(ids: readonly string[], id: string): number {
  let low = 0;
  let high = ids.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((ids[middle] ?? "") < id) low = middle + 1;
    else high = middle;
  }
  return low;
}
