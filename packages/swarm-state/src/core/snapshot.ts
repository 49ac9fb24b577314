import { describeValue, isBytes } from "../helpers/values.ts";
import { StoreError } from "./errors.ts";
import { ShapeError } from "../helpers/schema/schema.ts";
import type { SnapshotCapture } from "./capture.ts";
import type { CoreObject, Model } from "./model.ts";
import type { SnapshotHeader } from "./snapshot-format.ts";
import { SnapshotReader } from "./snapshot-reader.ts";
import { encodeSnapshot } from "./snapshot-writer.ts";
import { HashSum } from "./state-hash.ts";
import type { Table } from "./table.ts";
import { createTables, type PerKind } from "./tables.ts";

/** The state in a snapshot. */
export interface RestoredState<O extends CoreObject, P> {
  readonly header: SnapshotHeader & P;
  readonly tables: PerKind<Table<O>>;
  readonly hashSum: HashSum<O>;
  /** The latest `updatedAtMs` of its objects. */
  readonly writtenAtMs: number;
}

/** Encodes the captured state when it is read, any number of times. */
export function snapshotOf<O extends CoreObject>(
  capture: SnapshotCapture<O>,
  position: Omit<SnapshotHeader, "counts">,
  model: Model<O, unknown>,
  version: number,
): AsyncIterable<Uint8Array> {
  const header = { ...position, counts: capture.counts };
  return {
    [Symbol.asyncIterator]: () =>
      read(encodeSnapshot(header, capture, model.createEncoder(), version)),
  };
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
 * Reads and checks a whole snapshot. Fills new tables chunk by chunk, so that a large state does
 * not block the event loop. Throws StoreError `damaged`. Errors of `chunks` itself are rethrown
 * unchanged.
 */
export async function readSnapshot<O extends CoreObject, P>(
  chunks: AsyncIterable<Uint8Array>,
  model: Model<O, P>,
): Promise<RestoredState<O, P>> {
  const tables = createTables(model);
  const hashSum = new HashSum(model);
  let writtenAtMs = -Infinity;
  const reader = new SnapshotReader(model, (object) => {
    tables.of(object.kind).put(object);
    hashSum.put(object);
    writtenAtMs = Math.max(writtenAtMs, object.updatedAtMs);
  });
  for await (const chunk of chunks) {
    if (!isBytes(chunk)) {
      throw new StoreError(
        "damaged",
        `a chunk of the snapshot is ${describeValue(chunk)}, not a Uint8Array`,
      );
    }
    wrapDecodeErrors(() => reader.push(chunk));
  }
  return { header: wrapDecodeErrors(() => reader.end()), tables, hashSum, writtenAtMs };
}

function wrapDecodeErrors<T>(step: () => T): T {
  try {
    return step();
  } catch (cause) {
    throw new StoreError(
      "damaged",
      `the snapshot cannot be decoded${cause instanceof ShapeError ? ` (${cause.message})` : ""}`,
      { cause },
    );
  }
}
