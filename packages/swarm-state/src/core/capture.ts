import { assert } from "../helpers/assert.ts";
import { LargeMap } from "./large-map.ts";
import type { CoreObject } from "./model.ts";
import type { Table } from "./table.ts";
import type { PerKind } from "./tables.ts";

/** The objects of one table. */
interface TableCapture<O extends CoreObject> {
  readonly table: Table<O>;
  readonly ids: readonly string[];
  /** The objects collected so far, in the order of `ids`. */
  readonly objects: O[];
  /** Objects that the store has changed since, as they were before. */
  readonly kept: LargeMap<O>;
}

/**
 * All objects at one moment, sorted by kind and id. Can be iterated any number of times.
 *
 * Reading all objects at once would block the event loop. So it copies only their ids at first, and
 * collects the objects step by step. Until it is complete, the store must call
 * {@link SnapshotCapture.keep} before each change.
 */
export class SnapshotCapture<O extends CoreObject> implements Iterable<O> {
  readonly counts: Readonly<Record<string, number>>;
  readonly #parts = new Map<string, TableCapture<O>>();

  constructor(tables: PerKind<Table<O>>, kinds: readonly string[]) {
    const counts: Record<string, number> = {};
    for (const kind of kinds) {
      const table = tables.of(kind);
      counts[kind] = table.count();
      this.#parts.set(kind, { table, ids: table.copyIds(), objects: [], kept: new LargeMap() });
    }
    this.counts = counts;
  }

  /** Preserves an object's current version before the store changes it (copy-on-write). */
  keep(kind: string, id: string): void {
    const part = this.#parts.get(kind);
    if (part === undefined || part.kept.get(id) !== undefined) return;
    const object = part.table.get(id);
    if (object !== undefined) part.kept.set(id, object);
  }

  /** Collects up to `count` more objects. Returns whether it has all of them. */
  collect(count: number): boolean {
    let remaining = count;
    for (const part of this.#parts.values()) {
      for (; part.objects.length < part.ids.length; remaining -= 1) {
        if (remaining === 0) return false;
        collectNext(part);
      }
    }
    return true;
  }

  *[Symbol.iterator](): Iterator<O> {
    for (const part of this.#parts.values()) {
      for (let at = 0; at < part.ids.length; at++) yield part.objects[at] ?? collectNext(part);
    }
  }
}

function collectNext<O extends CoreObject>({ table, ids, objects, kept }: TableCapture<O>): O {
  const id = ids[objects.length] ?? "";
  const object = kept.get(id) ?? table.get(id);
  assert(object !== undefined, "a deleted object was kept");
  objects.push(object);
  return object;
}
