// A view is live, so after an `await` its index may be ahead of what its caller has read. Programs
// poll that index, so it must stay live. Instead, a watch that is given it starts at the reads.
import type { ReadRecorder, Rows } from "../view.ts";

/** The log indexes at which a view has read a kind. */
export interface ReadSpan {
  readonly first: number;
  readonly last: number;
}

interface KindReads {
  readonly first: number;
  last: number;
  /** The index at which a watch took these reads over. Later watches do not go back to them. */
  watchedAt?: number;
}

/** Links `watch({ after: view.index })` to the reads of that view. */
export class ViewReads {
  readonly #rows: Rows;
  /** The reads of the view whose index was taken last, until the current synchronous code ends. */
  #current: Map<string, KindReads> | undefined;

  constructor(rows: Rows) {
    this.#rows = rows;
  }

  /** Returns the recorder for a new view. */
  createRecorder(): ReadRecorder {
    const byKind = new Map<string, KindReads>();
    const record = (kind: string): void => {
      const { index } = this.#rows;
      const reads = byKind.get(kind);
      if (reads !== undefined && reads.watchedAt === undefined) reads.last = index;
      else byKind.set(kind, { first: index, last: index });
    };
    return { object: record, kind: record, key: record, index: () => this.#select(byKind) };
  }

  /** If `after` has just been taken from a view, returns when that view read the watched kinds. */
  take(after: number, kind: string | undefined): ReadSpan | undefined {
    if (after !== this.#rows.index) return undefined;
    let first = Infinity;
    let last = 0;
    for (const [name, reads] of this.#current ?? []) {
      if (name !== (kind ?? name) || (reads.watchedAt ??= after) !== after) continue;
      first = Math.min(first, reads.first);
      last = Math.max(last, reads.last);
    }
    this.#current = undefined;
    return first < after ? { first, last } : undefined;
  }

  #select(byKind: Map<string, KindReads>): void {
    const isClearing = this.#current !== undefined;
    this.#current = byKind.size > 0 ? byKind : undefined;
    if (isClearing || this.#current === undefined) return;
    void Promise.resolve().then(() => (this.#current = undefined));
  }
}
