import type { SavedSession } from "./session-table.ts";
import { RaftSessionError } from "./errors.ts";

/**
 * A snapshot with sessions: the table, then the data of the inner state machine. All numbers are
 * little-endian.
 *
 * ```
 * "wgs2"                    magic and version
 * u32 length, JSON, UTF-8   repeated: {"session":id,"answered":sequence}, least recently used first, each followed by
 *                           {"sequence":sequence,"result":…} for each of its results
 * u32 0                     the end of the table
 * ```
 */
const MAGIC = new TextEncoder().encode("wgs2");
const LENGTH_BYTES = 4;
/** Size from which a chunk accepts no further record. */
const CHUNK_BYTES = 65_536;

type StoredRecord =
  | { readonly session: number; readonly answered: number }
  | { readonly sequence: number; readonly result: unknown };

/**
 * Yields the session table, followed by `rest`. The caller has already captured `rest`, and the
 * table does not change meanwhile.
 */
export async function* joinTable(
  saved: readonly SavedSession[],
  rest: AsyncIterableIterator<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  try {
    yield* tableChunks(saved);
    yield* rest;
  } finally {
    await rest.return?.();
  }
}

function* tableChunks(saved: readonly SavedSession[]): Generator<Uint8Array> {
  let parts: Uint8Array[] = [MAGIC];
  let bytes = 0;
  for (const text of recordsOf(saved)) {
    const record = framed(text);
    parts.push(record);
    bytes += record.byteLength;
    if (bytes < CHUNK_BYTES) continue;
    yield Buffer.concat(parts);
    parts = [];
    bytes = 0;
  }
  yield Buffer.concat([...parts, framed("")]);
}

function* recordsOf(saved: readonly SavedSession[]): Generator<string> {
  for (const { id, answered, results } of saved) {
    yield `{"session":${id},"answered":${answered}}`;
    for (const [sequence, result] of results) yield `{"sequence":${sequence},"result":${result}}`;
  }
}

function framed(text: string): Uint8Array {
  const json = Buffer.from(text);
  const record = new Uint8Array(LENGTH_BYTES + json.byteLength);
  new DataView(record.buffer).setUint32(0, json.byteLength, true);
  record.set(json, LENGTH_BYTES);
  return record;
}

/** @throws RaftSessionError `malformed` if the snapshot has no session table. */
export async function splitTable(chunks: AsyncIterable<Uint8Array>): Promise<{
  readonly saved: readonly SavedSession[];
  readonly rest: AsyncIterable<Uint8Array>;
}> {
  const reader = new ChunkReader(chunks);
  if (Buffer.compare(await reader.take(MAGIC.byteLength), MAGIC) !== 0) {
    throw new RaftSessionError(
      "malformed",
      "the snapshot has no session table: it was taken without sessions",
    );
  }
  const saved: (SavedSession & { readonly results: [number, string][] })[] = [];
  for (;;) {
    const length = await reader.take(LENGTH_BYTES);
    const bytes = new DataView(length.buffer, length.byteOffset).getUint32(0, true);
    if (bytes === 0) return { saved, rest: reader.rest() };
    const record = JSON.parse(new TextDecoder().decode(await reader.take(bytes))) as StoredRecord;
    if ("session" in record) {
      saved.push({ id: record.session, answered: record.answered, results: [] });
    } else saved.at(-1)?.results.push([record.sequence, JSON.stringify(record.result)]);
  }
}

/** Reads a given number of bytes, independent of the chunk boundaries. */
class ChunkReader {
  readonly #source: AsyncIterator<Uint8Array>;
  #left: Uint8Array = new Uint8Array(0);

  constructor(chunks: AsyncIterable<Uint8Array>) {
    this.#source = chunks[Symbol.asyncIterator]();
  }

  async take(byteLength: number): Promise<Uint8Array> {
    const parts = [this.#left];
    let found = this.#left.byteLength;
    while (found < byteLength) {
      const next = await this.#source.next();
      if (next.done === true) throw new RaftSessionError("malformed", "the snapshot is incomplete");
      parts.push(next.value);
      found += next.value.byteLength;
    }
    const all = parts.length === 1 ? this.#left : Buffer.concat(parts);
    this.#left = all.subarray(byteLength);
    return all.subarray(0, byteLength);
  }

  async *rest(): AsyncGenerator<Uint8Array> {
    if (this.#left.byteLength > 0) yield this.#left;
    for (let next = await this.#source.next(); next.done !== true;) {
      yield next.value;
      next = await this.#source.next();
    }
  }
}
