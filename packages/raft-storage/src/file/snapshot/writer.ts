import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import type { SnapshotMetadata } from "@waggle/raft-core";
import { RaftStoreError } from "../../errors.ts";
import type { StageSink } from "../../internal/staging.ts";
import { SNAPSHOT_PIECE_BYTES, SNAPSHOT_SYNC_BYTES } from "../../limits.ts";
import type { FileCipher } from "../keys/cipher.ts";
import type { KeyRing } from "../keys/key-ring.ts";
import { temporaryName } from "../names.ts";
import { type Vfs, type VfsFile, writeFully } from "../vfs/vfs.ts";
import {
  dataOffsetOf,
  encodeSnapshotHeader,
  snapshotCipher,
  type SnapshotEncryption,
} from "./format.ts";

const NOTHING = new Uint8Array(0);

/** Splits a snapshot into pieces and encrypts them in order. */
class PieceSealer {
  readonly seal: SnapshotEncryption;
  readonly #cipher: FileCipher;
  readonly #piece = new Uint8Array(SNAPSHOT_PIECE_BYTES);
  #filled = 0;
  #counter = 0;

  constructor(
    keys: KeyRing,
    { name, metadata }: { readonly name: string; readonly metadata: SnapshotMetadata },
  ) {
    this.seal = { key: keys.next(), pieceBytes: SNAPSHOT_PIECE_BYTES };
    this.#cipher = snapshotCipher(keys, name, { metadata, seal: this.seal });
  }

  /**
   * Yields the pieces that this chunk completes. Keeps back the last one, because it may be the
   * last of the snapshot.
   */
  *take(chunk: Uint8Array): Generator<Uint8Array> {
    for (let at = 0; at < chunk.byteLength;) {
      if (this.#filled === this.#piece.byteLength) yield this.#sealed(0);
      const part = chunk.subarray(at, at + this.#piece.byteLength - this.#filled);
      this.#piece.set(part, this.#filled);
      this.#filled += part.byteLength;
      at += part.byteLength;
    }
  }

  /** Returns the rest, encrypted as the last piece. It is empty only for an empty snapshot. */
  last(): Uint8Array {
    return this.#sealed(1);
  }

  #sealed(kind: 0 | 1): Uint8Array {
    const piece = { kind, counter: this.#counter };
    this.#counter += 1;
    const plain = this.#piece.subarray(0, this.#filled);
    this.#filled = 0;
    return this.#cipher.seal(piece, NOTHING, plain);
  }
}

/** Directory, keys and clock for snapshots. */
export interface SnapshotLocation {
  readonly vfs: Vfs;
  readonly directory: string;
  readonly nowMs: () => number;
  /** Undefined if snapshots are not encrypted. */
  readonly keys: KeyRing | undefined;
}

/** Writes a snapshot file under a temporary name. File system errors are thrown unchanged. */
export class SnapshotWriter implements StageSink {
  readonly name: string;
  readonly metadata: SnapshotMetadata;
  readonly #location: SnapshotLocation;
  readonly #file: VfsFile;
  readonly #sealer: PieceSealer | undefined;
  #unsyncedBytes = 0;
  #storedBytes = 0;
  #storedCrc = 0;
  #open = true;
  byteLength = 0;
  crc32 = 0;

  private constructor(
    location: SnapshotLocation,
    file: VfsFile,
    about: { name: string; metadata: SnapshotMetadata },
  ) {
    this.#location = location;
    this.#file = file;
    this.name = about.name;
    this.metadata = about.metadata;
    const { keys } = location;
    this.#sealer = keys === undefined ? undefined : new PieceSealer(keys, about);
  }

  static async create(
    location: SnapshotLocation,
    metadata: SnapshotMetadata,
  ): Promise<SnapshotWriter> {
    const name = temporaryName("snapshot", randomUUID());
    const file = await location.vfs.open(join(location.directory, name), "create");
    return new SnapshotWriter(location, file, { name, metadata });
  }

  async write(chunk: Uint8Array): Promise<void> {
    this.byteLength += chunk.byteLength;
    const before = this.crc32;
    this.crc32 = crc32(chunk, before);
    if (this.#sealer === undefined) await this.#store(chunk);
    else for (const piece of this.#sealer.take(chunk)) await this.#store(piece);
    const after = this.#sealer === undefined ? this.#storedCrc : crc32(chunk, before);
    if (after === this.crc32) return;
    const message =
      "a chunk changed while it was written. The snapshot was not stored. Use a new buffer for each chunk";
    throw new RaftStoreError("snapshot-source", message);
  }

  async finish(): Promise<void> {
    if (this.#sealer !== undefined) await this.#store(this.#sealer.last());
    const head = encodeSnapshotHeader(this.metadata, {
      dataBytes: this.byteLength,
      dataCrc: this.#storedCrc,
      takenAtMs: this.#location.nowMs(),
      seal: this.#sealer?.seal,
    });
    await writeFully(this.#file, head, 0);
    await this.#file.sync();
    this.#open = false;
    await this.#file.close();
  }

  async #store(bytes: Uint8Array): Promise<void> {
    await writeFully(this.#file, bytes, dataOffsetOf(this.metadata) + this.#storedBytes);
    this.#storedBytes += bytes.byteLength;
    this.#storedCrc = crc32(bytes, this.#storedCrc);
    // Syncs regularly, so that syncs of the log never wait behind one huge flush.
    this.#unsyncedBytes += bytes.byteLength;
    if (this.#unsyncedBytes < SNAPSHOT_SYNC_BYTES) return;
    this.#unsyncedBytes = 0;
    await this.#file.sync();
  }

  async discard(): Promise<void> {
    if (this.#open) await this.#file.close().catch(() => undefined);
    this.#open = false;
    const path = join(this.#location.directory, this.name);
    await this.#location.vfs.remove(path).catch(() => undefined);
  }
}
