import type { Capture } from "./capture.ts";
import type { SnapshotHeader } from "./codec/snapshot-format.ts";
import { SnapshotReader } from "./codec/snapshot-reader.ts";
import { encodeSnapshot } from "./codec/snapshot-writer.ts";
import { StoreError } from "./errors.ts";
import type { Table } from "./tables/table.ts";
import { createTables, type TablesOf } from "./tables/tables.ts";

/** The state in a snapshot. */
export interface RestoredState {
  readonly header: SnapshotHeader;
  readonly tables: TablesOf<Table>;
  /** The latest `updatedAtMs` of its objects. */
  readonly writtenAtMs: number;
}

/** Encodes the captured state when it is read, any number of times. */
export function snapshotOf(
  capture: Capture,
  position: Omit<SnapshotHeader, "counts">,
): AsyncIterable<Uint8Array> {
  const header = { ...position, counts: capture.counts };
  return { [Symbol.asyncIterator]: () => read(encodeSnapshot(header, capture)) };
}

function read(
  chunks: Generator<Uint8Array, void, undefined>,
): AsyncIterator<Uint8Array, undefined> {
  const done = { done: true, value: undefined } as const;
  return {
    next: () => {
      const result = chunks.next();
      return Promise.resolve(result.done === true ? done : { done: false, value: result.value });
    },
    return: () => {
      chunks.return();
      return Promise.resolve(done);
    },
  };
}

/**
 * Reads and checks a whole snapshot. Fills new tables chunk by chunk, so that a large state does not block the event loop.
 * Throws StoreError `damaged`. Errors of `chunks` itself are rethrown unchanged.
 */
export async function readSnapshot(chunks: AsyncIterable<Uint8Array>): Promise<RestoredState> {
  const tables = createTables();
  let writtenAtMs = -Infinity;
  const reader = new SnapshotReader((object) => {
    tables[object.kind].put(object);
    writtenAtMs = Math.max(writtenAtMs, object.updatedAtMs);
  });
  for await (const chunk of chunks) decoding(() => reader.push(chunk));
  return { header: decoding(() => reader.end()), tables, writtenAtMs };
}

function decoding<T>(step: () => T): T {
  try {
    return step();
  } catch (cause) {
    throw new StoreError("damaged", "the snapshot cannot be decoded", { cause });
  }
}
