import { setImmediate as nextTurn } from "node:timers/promises";
import { ROWS_PER_BATCH } from "./limits.ts";

/**
 * Reads a long list of the state in batches, and yields to the event loop after each.
 * @param list - Returns the objects whose id is greater than `after`, sorted by id.
 */
export async function* inBatches<T extends { readonly id: string }>(
  list: (after: string) => Iterable<T>,
): AsyncGenerator<readonly T[]> {
  for (let after = ""; ;) {
    const batch: T[] = [];
    for (const object of list(after)) {
      after = object.id;
      if (batch.push(object) === ROWS_PER_BATCH) break;
    }
    if (batch.length > 0) yield batch;
    if (batch.length < ROWS_PER_BATCH) return;
    await nextTurn();
  }
}
