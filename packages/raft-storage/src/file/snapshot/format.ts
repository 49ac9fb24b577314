import { crc32 } from "node:zlib";
import type { SnapshotMetadata } from "@waggle/raft-core";
import { type FileCipher, AUTH_TAG_BYTES } from "../keys/cipher.ts";
import type { FileKey, KeyRing } from "../keys/key-ring.ts";
import { wrongKey } from "../../errors.ts";
import { readU32, readU64, writeU32, writeU64 } from "../../internal/integers.ts";
import { SNAPSHOT_PIECE_BYTES } from "../../limits.ts";
import { metadataBytes, readMetadata, writeMetadata } from "../segment/items.ts";

/**
 * A snapshot file. All numbers are little-endian.
 *
 * ```
 *  0  magic "WAGGSNAP"
 *  8  u32 version, 2
 * 12  u32 length of the metadata
 * 16  u64 length of the data
 * 24  u32 crc32 of the stored data
 * 28  u32 crc32 of bytes 0..28, 32..64 and the metadata
 * 32  u64 time of writing, milliseconds since 1970
 * 40  u32 id of the data key; 0 if plain
 * 44  u32 length of an encrypted piece before encryption; 0 if plain
 * 48  16 bytes salt of the key; 0 if plain
 * 64  metadata (see segment/items.ts)
 *  …  data
 * ```
 *
 * Encrypted data consists of pieces. All except the last one are full, and encryption makes each 16
 * bytes longer. Their numbers ensure the order, and the last one is marked as last. Their key is
 * bound to the header.
 */
export const SNAPSHOT_HEADER_BYTES = 64;
/** Maximum size of the metadata: four full lists. */
export const SNAPSHOT_METADATA_BYTES_MAX = 262_144;

const MAGIC = new TextEncoder().encode("WAGGSNAP");
const VERSION = 2;

/** The header of a snapshot file: everything before the data. */
export interface SnapshotHeader {
  readonly metadata: SnapshotMetadata;
  readonly dataBytes: number;
  readonly dataCrc: number;
  readonly dataOffset: number;
  readonly takenAtMs: number;
  /** Undefined if the data is not encrypted. */
  readonly seal: SnapshotEncryption | undefined;
}

/** Encryption parameters of a snapshot. */
export interface SnapshotEncryption {
  readonly key: FileKey;
  readonly pieceBytes: number;
}

/** Size of the stored data. */
export function storedDataBytes(dataBytes: number, seal: SnapshotEncryption | undefined): number {
  return seal === undefined ? dataBytes : dataBytes + AUTH_TAG_BYTES * piecesOf(dataBytes, seal);
}

/** Number of pieces; at least one. */
export function piecesOf(dataBytes: number, { pieceBytes }: SnapshotEncryption): number {
  return Math.max(1, Math.ceil(dataBytes / pieceBytes));
}

/** Returns the cipher for a snapshot's pieces. @throws RaftStoreError `wrong-key`. */
export function snapshotCipher(
  keys: KeyRing | undefined,
  file: string,
  { metadata, seal }: { readonly metadata: SnapshotMetadata; readonly seal: SnapshotEncryption },
): FileCipher {
  if (keys === undefined) throw wrongKey(file, "the snapshot is encrypted, but no key was given");
  const bound = new Uint8Array(MAGIC.length + 4 + metadataBytes(metadata));
  bound.set(MAGIC);
  writeU32(bound, MAGIC.length, seal.pieceBytes);
  writeMetadata(bound, MAGIC.length + 4, metadata);
  return keys.cipher(file, seal.key, bound);
}

/** Offset of the data of a snapshot with this metadata. */
export function dataOffsetOf(metadata: SnapshotMetadata): number {
  return SNAPSHOT_HEADER_BYTES + metadataBytes(metadata);
}

export function encodeSnapshotHeader(
  metadata: SnapshotMetadata,
  data: Pick<SnapshotHeader, "dataBytes" | "dataCrc" | "takenAtMs" | "seal">,
): Uint8Array {
  const bytes = new Uint8Array(dataOffsetOf(metadata));
  bytes.set(MAGIC);
  writeU32(bytes, 8, VERSION);
  writeU32(bytes, 12, bytes.byteLength - SNAPSHOT_HEADER_BYTES);
  writeU64(bytes, 16, data.dataBytes);
  writeU32(bytes, 24, data.dataCrc);
  writeU64(bytes, 32, data.takenAtMs);
  if (data.seal !== undefined) {
    writeU32(bytes, 40, data.seal.key.id);
    writeU32(bytes, 44, data.seal.pieceBytes);
    bytes.set(data.seal.key.salt, 48);
  }
  writeMetadata(bytes, SNAPSHOT_HEADER_BYTES, metadata);
  writeU32(bytes, 28, headCrc(bytes));
  return bytes;
}

/** Decodes the header. Returns an error message if it is invalid. */
export function decodeSnapshotHeader(front: Uint8Array): SnapshotHeader | string {
  if (front.byteLength < SNAPSHOT_HEADER_BYTES) return "the file is shorter than its header";
  if (MAGIC.some((byte, at) => front[at] !== byte)) {
    return "the file does not start with the expected magic bytes";
  }
  const version = readU32(front, 8);
  if (version !== VERSION) return `unknown format version ${version}`;
  const dataOffset = SNAPSHOT_HEADER_BYTES + readU32(front, 12);
  if (dataOffset > front.byteLength) return "the metadata is incomplete";
  const head = front.subarray(0, dataOffset);
  if (readU32(front, 28) !== headCrc(head)) return "the checksum of the header does not match";
  const metadata = readMetadata(head.subarray(SNAPSHOT_HEADER_BYTES));
  const dataBytes = readU64(front, 16);
  const takenAtMs = readU64(front, 32);
  if (metadata === undefined || dataBytes === undefined || takenAtMs === undefined) {
    return "the metadata is malformed";
  }
  const dataCrc = readU32(front, 24);
  const pieceBytes = readU32(front, 44);
  if (pieceBytes > SNAPSHOT_PIECE_BYTES) {
    return `encrypted pieces of ${pieceBytes} bytes exceed the limit`;
  }
  const key = { id: readU32(front, 40), salt: front.slice(48, SNAPSHOT_HEADER_BYTES) };
  const seal = pieceBytes === 0 ? undefined : { key, pieceBytes };
  return { metadata, dataBytes, dataCrc, dataOffset, takenAtMs, seal };
}

function headCrc(head: Uint8Array): number {
  return crc32(head.subarray(32), crc32(head.subarray(0, 28)));
}
