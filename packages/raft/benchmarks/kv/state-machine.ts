import type { AppliedEntry, StateMachine } from "@waggle/raft";
import { decodeChange, Status } from "./protocol.ts";

const SHARDS = 4_096;
const CHUNK_BYTES = 262_144;

/** What a change answers. */
export interface ChangeResult {
  readonly status: Status;
  /**
   * With `mismatch`: what the key holds, one character a byte; undefined when there is no such key.
   */
  readonly present?: string | undefined;
}

interface Shard {
  readonly map: Map<string, string>;
  /** Younger snapshots than this one must not see changes of the map. */
  readonly generation: number;
}

const done: ChangeResult = { status: Status.done };

/**
 * Keys and values in memory, as strings of one character a byte: those are on the JavaScript heap,
 * which moves and frees them one by one. A snapshot takes hold of the shards and copies nothing; a
 * shard is copied when it changes after that.
 */
export class KeyValueStateMachine implements StateMachine {
  #shards: Shard[] = emptyShards();
  #generation = 0;

  get(key: Uint8Array): string | undefined {
    return this.#shards[shardOf(key)]?.map.get(latin1(key));
  }

  apply(entries: readonly AppliedEntry[]): readonly ChangeResult[] {
    return entries.map(({ data }) => this.#apply(data));
  }

  snapshot(): AsyncIterable<Uint8Array> {
    this.#generation += 1;
    return chunksOf([...this.#shards]);
  }

  async restore(_index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const shards = emptyShards();
    let rest = Buffer.alloc(0);
    for await (const chunk of chunks) {
      const bytes = Buffer.concat([rest, chunk]);
      rest = bytes.subarray(readRecords(bytes, shards));
    }
    if (rest.byteLength > 0) throw new RangeError("the snapshot ends in the middle of a record");
    this.#shards = shards;
    this.#generation = 0;
  }

  #apply(data: Uint8Array): ChangeResult {
    const change = decodeChange(data);
    if (change === undefined) throw new RangeError("no change of ours");
    const name = latin1(change.key);
    const at = shardOf(change.key);
    if (change.type === "swap") {
      const present = this.#shards[at]?.map.get(name);
      const expected = change.expected === undefined ? undefined : latin1(change.expected);
      if (present !== expected) return { status: Status.mismatch, present };
    }
    this.#writable(at).map.set(name, latin1(change.value));
    return done;
  }

  #writable(at: number): Shard {
    const shard = this.#shards[at];
    if (shard === undefined) throw new RangeError(`no shard ${at}`);
    if (shard.generation === this.#generation) return shard;
    const copy = { map: new Map(shard.map), generation: this.#generation };
    this.#shards[at] = copy;
    return copy;
  }
}

function emptyShards(): Shard[] {
  return Array.from({ length: SHARDS }, () => ({ map: new Map<string, string>(), generation: 0 }));
}

function latin1(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("latin1");
}

// FNV-1a.
function shardOf(key: Uint8Array): number {
  let hash = 0x811c9dc5;
  for (const byte of key) hash = Math.imul(hash ^ byte, 0x01000193);
  return (hash >>> 16) % SHARDS;
}

/** Records of `key length u16 | value length u32 | key | value`. */
async function* chunksOf(shards: readonly Shard[]): AsyncGenerator<Uint8Array> {
  let chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  let length = 0;
  for (const { map } of shards) {
    for (const [key, value] of map) {
      const bytes = 6 + key.length + value.length;
      if (length + bytes > chunk.byteLength) {
        if (length > 0) yield chunk.subarray(0, length);
        // Many chunks may come without waiting for the disk; requests come first.
        await new Promise(setImmediate);
        chunk = Buffer.allocUnsafeSlow(Math.max(CHUNK_BYTES, bytes));
        length = 0;
      }
      chunk.writeUInt16BE(key.length, length);
      chunk.writeUInt32BE(value.length, length + 2);
      chunk.write(key, length + 6, "latin1");
      chunk.write(value, length + 6 + key.length, "latin1");
      length += bytes;
    }
  }
  if (length > 0) yield chunk.subarray(0, length);
}

/** Takes in whole records; returns where the first unfinished one begins. */
function readRecords(bytes: Buffer, shards: readonly Shard[]): number {
  let at = 0;
  while (bytes.byteLength - at >= 6) {
    const keyEnd = at + 6 + bytes.readUInt16BE(at);
    const end = keyEnd + bytes.readUInt32BE(at + 2);
    if (end > bytes.byteLength) break;
    const key = bytes.subarray(at + 6, keyEnd);
    shards[shardOf(key)]?.map.set(latin1(key), bytes.toString("latin1", keyEnd, end));
    at = end;
  }
  return at;
}
