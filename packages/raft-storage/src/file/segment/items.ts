import type { Entry, EntryKind, HardState, NodeId, SnapshotMetadata } from "@waggle/raft-core";
import type { AppendBatch } from "../../store.ts";
import { logIndex, NO_NODE, nodeId, term } from "@waggle/raft-core";
import {
  readU16,
  readU32,
  readU64,
  writeU16,
  writeU32,
  writeU64,
} from "../../internal/integers.ts";
import { memberLists } from "../../internal/log-bounds.ts";
import { MEMBERS_MAX } from "../../limits.ts";

/**
 * Items in the body of a record:
 *
 * ```
 * mark        u8 4: no data. The first segment starts with it, and a closed or idle log ends with it, so that the header
 *             of its record says that everything before is synced
 * hard state  u8 1, u64 term, u64 vote, u64 commit
 * entry       u8 2, u8 kind (0 normal, 1 conf-change, 2 conf-change-v2), u64 term, u64 index, u32 length, data
 * next entry  u8 5, u32 length, data; same kind and term as the previous entry, index plus one
 * snapshot    u8 3, metadata
 * metadata    u64 index, u64 term, u8 autoLeave, then voters, learners, votersOutgoing, learnersNext: u16 count, u64 each
 * ```
 */
export type Item =
  | { readonly kind: "mark" }
  | { readonly kind: "hard-state"; readonly hardState: HardState }
  | { readonly kind: "snapshot"; readonly metadata: SnapshotMetadata }
  // Entries have no wrapper object, because a log can contain millions.
  | Entry;

const HARD_STATE = 1;
const ENTRY = 2;
const SNAPSHOT = 3;
const MARK = 4;
const NEXT_ENTRY = 5;
const KINDS: readonly EntryKind[] = ["normal", "conf-change", "conf-change-v2"];
const ENTRY_HEAD_BYTES = 22;
const NEXT_HEAD_BYTES = 5;
const HARD_STATE_BYTES = 25;

export function isEntry(item: Item): item is Entry {
  return "index" in item;
}

/** Data for the body of a record. */
export interface RecordBody {
  readonly byteLength: number;
  /** Writes the data and returns the offset after it. */
  write(target: Uint8Array, offset: number): number;
}

/** A mark, followed by the hard state and snapshot metadata, if any. */
export function startBody(
  hardState: HardState | undefined,
  metadata: SnapshotMetadata | undefined,
): RecordBody {
  const stateBytes = hardState === undefined ? 0 : HARD_STATE_BYTES;
  const snapshotBytes = metadata === undefined ? 0 : 1 + metadataBytes(metadata);
  return {
    byteLength: 1 + stateBytes + snapshotBytes,
    write: (target, offset) => {
      target[offset] = MARK;
      let at = offset + 1;
      if (hardState !== undefined) at = writeHardState(target, at, hardState);
      if (metadata !== undefined) at = writeSnapshot(target, at, metadata);
      return at;
    },
  };
}

/** A body with only a mark. */
export const MARK_BODY: RecordBody = startBody(undefined, undefined);

/** The metadata of a snapshot that becomes current. */
export function snapshotBody(metadata: SnapshotMetadata): RecordBody {
  return {
    byteLength: 1 + metadataBytes(metadata),
    write: (target, offset) => writeSnapshot(target, offset, metadata),
  };
}

/** A batch and its size from {@link batchBytes}, which is expensive to compute again. */
export interface CountedBatch {
  readonly batch: AppendBatch;
  readonly bodyBytes: number;
}

/** The batches of one group commit. */
export function batchesBody(batches: readonly CountedBatch[]): RecordBody {
  return {
    byteLength: batches.reduce((sum, { bodyBytes }) => sum + bodyBytes, 0),
    write: (target, offset) => {
      let at = offset;
      for (const { batch } of batches) {
        const { entries, hardState } = batch;
        let previous: Entry | undefined;
        for (const entry of entries) {
          at = isNext(entry, previous)
            ? writeNext(target, at, entry)
            : writeEntry(target, at, entry);
          previous = entry;
        }
        if (hardState !== undefined) at = writeHardState(target, at, hardState);
      }
      return at;
    },
  };
}

/** Size of a batch in a body. */
export function batchBytes({ entries, hardState }: AppendBatch): number {
  let bytes = hardState === undefined ? 0 : HARD_STATE_BYTES;
  let previous: Entry | undefined;
  for (const entry of entries) {
    bytes += isNext(entry, previous) ? NEXT_HEAD_BYTES : ENTRY_HEAD_BYTES;
    bytes += entry.data.byteLength;
    previous = entry;
  }
  return bytes;
}

/**
 * Whether an entry has the same term and kind as the previous one, and so can use the short "next
 * entry" encoding.
 */
function isNext(entry: Entry, previous: Entry | undefined): boolean {
  return previous?.term === entry.term && previous.kind === entry.kind;
}

function writeHardState(target: Uint8Array, offset: number, hardState: HardState): number {
  target[offset] = HARD_STATE;
  writeU64(target, offset + 1, hardState.term);
  writeU64(target, offset + 9, hardState.vote);
  writeU64(target, offset + 17, hardState.commit);
  return offset + HARD_STATE_BYTES;
}

function writeEntry(target: Uint8Array, offset: number, entry: Entry): number {
  const { data } = entry;
  target[offset] = ENTRY;
  target[offset + 1] = KINDS.indexOf(entry.kind);
  writeU64(target, offset + 2, entry.term);
  writeU64(target, offset + 10, entry.index);
  writeU32(target, offset + 18, data.byteLength);
  target.set(data, offset + ENTRY_HEAD_BYTES);
  return offset + ENTRY_HEAD_BYTES + data.byteLength;
}

function writeNext(target: Uint8Array, offset: number, { data }: Entry): number {
  target[offset] = NEXT_ENTRY;
  writeU32(target, offset + 1, data.byteLength);
  target.set(data, offset + NEXT_HEAD_BYTES);
  return offset + NEXT_HEAD_BYTES + data.byteLength;
}

function writeSnapshot(target: Uint8Array, offset: number, metadata: SnapshotMetadata): number {
  target[offset] = SNAPSHOT;
  writeMetadata(target, offset + 1, metadata);
  return offset + 1 + metadataBytes(metadata);
}

/** Decodes all items of a body. Returns undefined if it is malformed. */
export function readItems(body: Uint8Array): readonly Item[] | undefined {
  const cursor = new Cursor(body);
  const items: Item[] = [];
  while (!cursor.atEnd) {
    const item = readItem(cursor, items.at(-1));
    if (item === undefined || cursor.failed) return undefined;
    items.push(item);
  }
  return items;
}

export function metadataBytes(metadata: SnapshotMetadata): number {
  return 17 + memberLists(metadata.confState).reduce((sum, list) => sum + 2 + 8 * list.length, 0);
}

export function writeMetadata(target: Uint8Array, start: number, metadata: SnapshotMetadata): void {
  writeU64(target, start, metadata.index);
  writeU64(target, start + 8, metadata.term);
  target[start + 16] = metadata.confState.autoLeave ? 1 : 0;
  let offset = start + 17;
  for (const list of memberLists(metadata.confState)) {
    writeU16(target, offset, list.length);
    offset += 2;
    for (const id of list) {
      writeU64(target, offset, id);
      offset += 8;
    }
  }
}

/** Decodes metadata. Returns undefined unless it has exactly this length. */
export function readMetadata(bytes: Uint8Array): SnapshotMetadata | undefined {
  const cursor = new Cursor(bytes);
  const metadata = takeMetadata(cursor);
  return cursor.failed || !cursor.atEnd ? undefined : metadata;
}

function readItem(cursor: Cursor, previous: Item | undefined): Item | undefined {
  switch (cursor.u8()) {
    case MARK:
      return { kind: "mark" };
    case HARD_STATE: {
      const hardState = {
        term: term(cursor.u64()),
        vote: voteOf(cursor.u64()),
        commit: logIndex(cursor.u64()),
      };
      return { kind: "hard-state", hardState };
    }
    case ENTRY:
      return cursor.entry();
    case NEXT_ENTRY:
      return previous !== undefined && isEntry(previous) ? cursor.nextEntry(previous) : undefined;
    case SNAPSHOT:
      return { kind: "snapshot", metadata: takeMetadata(cursor) };
    default:
      return undefined;
  }
}

function takeMetadata(cursor: Cursor): SnapshotMetadata {
  const index = logIndex(cursor.u64());
  const snapshotTerm = term(cursor.u64());
  const autoLeave = cursor.u8() === 1;
  const voters = takeList(cursor);
  const learners = takeList(cursor);
  const votersOutgoing = takeList(cursor);
  const learnersNext = takeList(cursor);
  const confState = { voters, learners, votersOutgoing, learnersNext, autoLeave };
  return { index, term: snapshotTerm, confState };
}

function takeList(cursor: Cursor): readonly NodeId[] {
  const count = cursor.u16();
  if (count > MEMBERS_MAX) cursor.fail();
  const list: NodeId[] = [];
  for (let at = 0; at < count && !cursor.failed; at += 1) {
    const id = cursor.u64();
    if (id === 0) cursor.fail();
    else list.push(nodeId(id));
  }
  return list;
}

function voteOf(value: number): NodeId {
  return value === 0 ? NO_NODE : nodeId(value);
}

// A sequential decoder. Reads beyond the end return 0 and are recorded as an error.
class Cursor {
  readonly #bytes: Uint8Array;
  readonly #buffer: ArrayBufferLike;
  #offset = 0;
  failed = false;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#buffer = bytes.buffer;
  }

  get atEnd(): boolean {
    return this.#offset >= this.#bytes.byteLength;
  }

  fail(): void {
    this.failed = true;
  }

  u8(): number {
    return this.#take(1) ? (this.#bytes[this.#offset - 1] ?? 0) : 0;
  }

  u16(): number {
    return this.#take(2) ? readU16(this.#bytes, this.#offset - 2) : 0;
  }

  u32(): number {
    return this.#take(4) ? readU32(this.#bytes, this.#offset - 4) : 0;
  }

  u64(): number {
    const value = this.#take(8) ? readU64(this.#bytes, this.#offset - 8) : 0;
    if (value === undefined) this.fail();
    return value ?? 0;
  }

  /** Reads an entry after its tag. Returns undefined if it is invalid. */
  entry(): Entry | undefined {
    const at = this.#offset;
    if (!this.#take(ENTRY_HEAD_BYTES - 1)) return undefined;
    const kind = KINDS[this.#bytes[at] ?? KINDS.length];
    const entryTerm = readU64(this.#bytes, at + 1);
    const index = readU64(this.#bytes, at + 9);
    const length = readU32(this.#bytes, at + 17);
    if (kind === undefined || entryTerm === undefined || index === undefined) return undefined;
    if (index === 0) return undefined;
    return { kind, term: term(entryTerm), index: logIndex(index), data: this.#data(length) };
  }

  /** Reads an entry that follows the given one, after its tag. */
  nextEntry({ kind, term, index }: Entry): Entry {
    return { kind, term, index: logIndex(index + 1), data: this.#data(this.u32()) };
  }

  // Returns a view, because copying would take longer than everything else. A retained entry
  // therefore keeps its whole segment in memory.
  #data(length: number): Uint8Array {
    const start = this.#bytes.byteOffset + this.#offset;
    return new Uint8Array(this.#buffer, start, this.#take(length) ? length : 0);
  }

  #take(length: number): boolean {
    if (this.failed || this.#offset + length > this.#bytes.byteLength) {
      this.failed = true;
      return false;
    }
    this.#offset += length;
    return true;
  }
}
