import type { RowChange } from "../row.ts";
import type { ObjectEvent } from "../store.ts";

/** An event with the rows of its objects, which know their size. */
export type RowEvent = Omit<ObjectEvent, "changes"> & { readonly changes: readonly RowChange[] };

/** Returns the frozen event that the application gets. */
export function toObjectEvent({ index, changes, restored }: RowEvent): ObjectEvent {
  const shown = changes.map(({ type, object, previous }) =>
    Object.freeze({ type, object: object.shown, previous: previous?.shown }),
  );
  return Object.freeze({ index, changes: Object.freeze(shown), restored });
}

/**
 * The bytes that an event keeps in memory. Only one object of an update counts, because the new one
 * is either still in the store or the `previous` of a later event.
 */
export function retainedBytes({ changes }: RowEvent): number {
  let bytes = 0;
  for (const { object, previous } of changes) bytes += Math.max(object.bytes, previous?.bytes ?? 0);
  return bytes;
}
