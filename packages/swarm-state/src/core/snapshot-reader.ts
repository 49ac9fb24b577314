import CRC32 from "crc-32";
import { decodeUtf8 } from "../helpers/utf8.ts";
import { isCount } from "../helpers/values.ts";
import { OBJECT_BYTES_MAX, SNAPSHOT_OBJECTS_MAX } from "./limits.ts";
import { isPlain, ShapeError } from "../helpers/schema/schema.ts";
import { compareKinds, type CoreObject, type Model } from "./model.ts";
import { SNAPSHOT_MAGIC, SNAPSHOT_VERSION, type SnapshotHeader } from "./snapshot-format.ts";

/**
 * Allows more than OBJECT_BYTES_MAX: snapshots add the version, and a later release may escape more
 * characters.
 */
const RECORD_BYTES_MAX = OBJECT_BYTES_MAX + 1_024;

/** Enough for the deadlines of all leases of an object store. */
const HEADER_BYTES_MAX = 16_777_216;

type Stage = "magic" | "length" | "record" | "sum" | "done";

/**
 * Decodes a snapshot from chunks of any size. Buffers at most one record. Throws ShapeError if the
 * snapshot is damaged.
 */
export class SnapshotReader<O extends CoreObject, P> {
  #crc = 0;
  #stage: Stage = "magic";
  /** Reused for all pieces: a buffer for each would keep the garbage collector busy. */
  #buffer = new Uint8Array(SNAPSHOT_MAGIC.length + 1);
  #piece = this.#buffer;
  #filled = 0;
  #header: (SnapshotHeader & P) | undefined;
  readonly #onObject: (object: O) => void;
  #last: O | undefined;
  #total = 0;
  readonly #counts = new Map<string, number>();
  readonly #model: Model<O, P>;
  readonly #decode: (value: unknown) => O;

  /** `onObject` gets each object when it is decoded. Discard them unless `end` succeeds. */
  constructor(model: Model<O, P>, onObject: (object: O) => void) {
    this.#model = model;
    this.#decode = model.createDecoder();
    this.#onObject = onObject;
  }

  push(chunk: Uint8Array): void {
    let at = 0;
    while (at < chunk.length) {
      if (this.#stage === "done") throw new ShapeError("snapshot: unexpected bytes after the end");
      const part = chunk.subarray(at, at + this.#piece.length - this.#filled);
      this.#piece.set(part, this.#filled);
      this.#filled += part.length;
      at += part.length;
      if (this.#filled === this.#piece.length) this.#take(this.#piece);
    }
  }

  /** Call this after the last chunk. */
  end(): SnapshotHeader & P {
    if (this.#stage !== "done" || this.#header === undefined) {
      throw new ShapeError("snapshot: incomplete");
    }
    for (const kind of [...this.#counts.keys(), ...Object.keys(this.#header.counts)]) {
      if ((this.#counts.get(kind) ?? 0) !== (this.#header.counts[kind] ?? 0)) {
        throw new ShapeError(`snapshot: the ${kind} objects do not match the header's count`);
      }
    }
    return this.#header;
  }

  #take(piece: Uint8Array): void {
    const sum = this.#crc >>> 0;
    this.#crc = CRC32.buf(piece, this.#crc);
    switch (this.#stage) {
      case "magic":
        checkMagic(piece, this.#model.snapshotVersionMax);
        this.#expect("length", 4);
        return;
      case "length":
        this.#takeLength(uint32(piece));
        return;
      case "record":
        this.#takeRecord(piece);
        this.#expect("length", 4);
        return;
      case "sum":
        if (uint32(piece) !== sum) throw new ShapeError("snapshot: wrong checksum");
        this.#expect("done", 1);
        return;
      case "done":
        return;
    }
  }

  #takeLength(length: number): void {
    const bytesMax = this.#header === undefined ? HEADER_BYTES_MAX : RECORD_BYTES_MAX;
    if (length > bytesMax) throw new ShapeError("snapshot: a record is too large");
    if (length === 0) this.#expect("sum", 4);
    else this.#expect("record", length);
  }

  #takeRecord(bytes: Uint8Array): void {
    const text = decodeUtf8(bytes);
    if (text === undefined) throw new ShapeError("snapshot: a record is not UTF-8");
    const parsed: unknown = JSON.parse(text);
    if (this.#header === undefined) {
      this.#header = readHeader(parsed, this.#model);
      return;
    }
    if (++this.#total > SNAPSHOT_OBJECTS_MAX) throw new ShapeError("snapshot: too many objects");
    const value = this.#decode(parsed);
    if (!isCount(value.version) || value.version > this.#header.index) {
      throw new ShapeError("version: expected at most the index of the snapshot");
    }
    if (!Number.isFinite(value.createdAtMs) || !Number.isFinite(value.updatedAtMs)) {
      throw new ShapeError("snapshot: an object has no createdAtMs or updatedAtMs");
    }
    if (this.#last !== undefined && !this.#isBefore(this.#last, value)) {
      throw new ShapeError("snapshot: an object is repeated or out of order");
    }
    this.#last = value;
    this.#counts.set(value.kind, (this.#counts.get(value.kind) ?? 0) + 1);
    this.#onObject(value);
  }

  /** Objects are sorted by kind, then by id. */
  #isBefore(a: O, b: O): boolean {
    return a.kind === b.kind ? a.id < b.id : compareKinds(this.#model.kinds, a.kind, b.kind) < 0;
  }

  #expect(stage: Stage, length: number): void {
    this.#stage = stage;
    if (length > this.#buffer.length) this.#buffer = new Uint8Array(length);
    this.#piece = this.#buffer.subarray(0, length);
    this.#filled = 0;
  }
}

function uint32(bytes: Uint8Array): number {
  return bytes.reduceRight((value, byte) => value * 256 + byte, 0);
}

function checkMagic(bytes: Uint8Array, versionMax = SNAPSHOT_VERSION): void {
  if (SNAPSHOT_MAGIC.some((byte, i) => bytes[i] !== byte)) {
    throw new ShapeError("snapshot: not a snapshot of a store");
  }
  const version = bytes[SNAPSHOT_MAGIC.length] ?? 0;
  if (version < SNAPSHOT_VERSION || version > versionMax) {
    throw new ShapeError(`snapshot: unknown format version ${version}; update @waggle/swarm-state`);
  }
}

function readHeader<O extends CoreObject, P>(
  value: unknown,
  model: Model<O, P>,
): SnapshotHeader & P {
  if (!isPlain(value) || !isPlain(value["counts"])) throw new ShapeError("header: not an object");
  const { index } = value;
  if (!isCount(index)) throw new ShapeError("header: expected an index");
  const counts: Record<string, number> = {};
  for (const [kind, count] of Object.entries(value["counts"])) {
    if (!isCount(count)) throw new ShapeError("counts: expected numbers");
    counts[kind] = count;
  }
  return { ...model.readPosition(value), index, counts };
}
