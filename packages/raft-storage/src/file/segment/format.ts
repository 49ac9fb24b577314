import { crc32 } from "node:zlib";
import { type FileCipher, AUTH_TAG_BYTES } from "../keys/cipher.ts";
import type { FileKey } from "../keys/key-ring.ts";
import { readU32, readU64, writeU32, writeU64 } from "../../internal/integers.ts";

/**
 * The log on disk. A segment is a file of fixed size, filled with zeros in advance, so that appends
 * do not change file system metadata. All numbers are little-endian.
 *
 * ```
 * segment header, 64 bytes                        record, a multiple of 8 bytes
 *  0  magic "WAGGLWAL"                             0  u32 length of the body, without padding
 *  8  u32 version, 1; 2 if encrypted               4  u32 crc32 of: salt, own offset (u64), this header
 * 12  u32 flags: bit 0 = earlier segments are void      without the crc, body
 * 16  u64 sequence, one more than the one before   8  u32 type, 1 = items
 * 24  8 bytes random salt                         12  u32 number of the encrypted piece; 0 if plain
 * 32  u64 offset where the previous segment's     16  u64 durable: everything before this offset was
 *         records end; 0 in the first segment             synced when the record was written
 * 40  u32 id of the data key; 0 if plain          24  body: items (see items.ts), zero padding to 8
 * 44  16 bytes salt of the key; 0 if plain
 * 60  u32 crc32 of bytes 0..60
 * ```
 *
 * A record is one group commit and contains complete batches; its checksum makes it atomic. The
 * checksum includes salt and offset, so a record is valid only in its original place. Old data, or
 * an entry that contains a copy of a log, is never mistaken for a record. `durable` distinguishes
 * an incomplete write from damage: an invalid record at offset X is an incomplete write, unless a
 * later record says that X had been synced.
 *
 * An encrypted body is one piece (see keys/cipher.ts) that is bound to its offset and header. The
 * checksum covers the encrypted data, so damage can be detected without a key.
 */
export const SEGMENT_HEADER_BYTES = 64;
/** Length of a record's header. */
export const RECORD_HEADER_BYTES = 24;
/** The only record type of version 1. */
export const RECORD_ITEMS = 1;

/** Start of the part of a record that its checksum covers. */
const CHECKED_FROM = 8;
const MAGIC = new TextEncoder().encode("WAGGLWAL");
const VERSION_PLAIN = 1;
const VERSION_SEALED = 2;
const FLAG_RESET = 1;

/** The header of a segment. */
export interface SegmentHeader {
  readonly sequence: number;
  /** Whether all earlier segments are void. */
  readonly reset: boolean;
  readonly salt: Uint8Array;
  readonly previousEnd: number;
  /** Undefined if its records are not encrypted. */
  readonly key: FileKey | undefined;
}

/** Position and content of a valid record. */
export interface RecordView {
  readonly body: Uint8Array;
  readonly durable: number;
  /** Number of the encrypted piece. */
  readonly piece: number;
  /** Offset after the record and its padding. */
  readonly end: number;
}

export function encodeSegmentHeader(header: SegmentHeader): Uint8Array {
  const bytes = new Uint8Array(SEGMENT_HEADER_BYTES);
  bytes.set(MAGIC);
  writeU32(bytes, 8, header.key === undefined ? VERSION_PLAIN : VERSION_SEALED);
  writeU32(bytes, 12, header.reset ? FLAG_RESET : 0);
  writeU64(bytes, 16, header.sequence);
  bytes.set(header.salt, 24);
  writeU64(bytes, 32, header.previousEnd);
  if (header.key !== undefined) {
    writeU32(bytes, 40, header.key.id);
    bytes.set(header.key.salt, 44);
  }
  writeU32(bytes, 60, crc32(bytes.subarray(0, 60)));
  return bytes;
}

/** Decodes a segment header. Returns an error message if it is invalid. */
export function decodeSegmentHeader(bytes: Uint8Array): SegmentHeader | string {
  if (bytes.byteLength < SEGMENT_HEADER_BYTES) return "the file is shorter than its header";
  if (MAGIC.some((byte, at) => bytes[at] !== byte)) {
    return "the file does not start with the expected magic bytes";
  }
  if (readU32(bytes, 60) !== crc32(bytes.subarray(0, 60))) {
    return "the checksum of the header does not match";
  }
  const version = readU32(bytes, 8);
  if (version !== VERSION_PLAIN && version !== VERSION_SEALED) {
    return `unknown format version ${version}`;
  }
  const sequence = readU64(bytes, 16);
  const previousEnd = readU64(bytes, 32);
  if (sequence === undefined || previousEnd === undefined) return "a number is out of range";
  const reset = (readU32(bytes, 12) & FLAG_RESET) !== 0;
  const key =
    version === VERSION_SEALED ? { id: readU32(bytes, 40), salt: bytes.slice(44, 60) } : undefined;
  return { sequence, reset, salt: bytes.slice(24, 32), previousEnd, key };
}

/** Size of a record on disk for a body of this length. */
export function recordBytes(bodyBytes: number): number {
  return RECORD_HEADER_BYTES + padded(bodyBytes);
}

/** Position of a record and how to encrypt it. */
export interface RecordLocation {
  readonly salt: Uint8Array;
  readonly offset: number;
  readonly durable: number;
  /** Undefined if it is not encrypted. */
  readonly seal: { readonly cipher: FileCipher; readonly piece: number } | undefined;
}

/**
 * Encrypts the body, if required, and fills in the header. The plain body must already be after the
 * space for the header.
 */
export function sealRecord(record: Uint8Array, plainBytes: number, place: RecordLocation): void {
  const { seal, offset, durable } = place;
  const bodyBytes = plainBytes + (seal === undefined ? 0 : AUTH_TAG_BYTES);
  writeU32(record, 0, bodyBytes);
  writeU32(record, 8, RECORD_ITEMS);
  writeU32(record, 12, seal?.piece ?? 0);
  writeU64(record, 16, durable);
  if (seal !== undefined) {
    const plain = record.subarray(RECORD_HEADER_BYTES, RECORD_HEADER_BYTES + plainBytes);
    const piece = { kind: 0, counter: seal.piece } as const;
    record.set(
      seal.cipher.seal(piece, additionalDataOf(record, offset), plain),
      RECORD_HEADER_BYTES,
    );
  }
  const checked = record.subarray(CHECKED_FROM, RECORD_HEADER_BYTES + bodyBytes);
  writeU32(record, 4, checksum(checked, place));
}

/** Authenticated data of an encrypted body: its offset, and its header without the checksum. */
export function additionalDataOf(record: Uint8Array, offset: number): Uint8Array {
  const bound = new Uint8Array(8 + RECORD_HEADER_BYTES - 4);
  writeU64(bound, 0, offset);
  bound.set(record.subarray(0, 4), 8);
  bound.set(record.subarray(CHECKED_FROM, RECORD_HEADER_BYTES), 12);
  return bound;
}

/** Returns the record at an offset; undefined if there is no valid one. */
export function recordAt(
  segment: Uint8Array,
  offset: number,
  salt: Uint8Array,
): RecordView | undefined {
  if (offset + RECORD_HEADER_BYTES > segment.byteLength) return undefined;
  const bodyBytes = readU32(segment, offset);
  if (bodyBytes === 0 || readU32(segment, offset + 8) !== RECORD_ITEMS) return undefined;
  const durable = readU64(segment, offset + 16);
  const end = offset + recordBytes(bodyBytes);
  if (durable === undefined || durable > offset || end > segment.byteLength) return undefined;
  const bodyAt = offset + RECORD_HEADER_BYTES;
  const checked = segment.subarray(offset + CHECKED_FROM, bodyAt + bodyBytes);
  if (readU32(segment, offset + 4) !== checksum(checked, { salt, offset })) return undefined;
  const body = segment.subarray(bodyAt, bodyAt + bodyBytes);
  return { body, durable, piece: readU32(segment, offset + 12), end };
}

/**
 * Searches for a record that proves that an invalid record before it had been synced. Returns its
 * offset, if any.
 */
export function findCorruptionProof(
  segment: Uint8Array,
  bad: number,
  salt: Uint8Array,
): number | undefined {
  for (let offset = bad + 8; offset + RECORD_HEADER_BYTES <= segment.byteLength; offset += 8) {
    if (readU32(segment, offset + 8) !== RECORD_ITEMS) continue;
    const record = recordAt(segment, offset, salt);
    if (record !== undefined && record.durable > bad) return offset;
  }
  return undefined;
}

export function padded(bytes: number): number {
  return Math.ceil(bytes / 8) * 8;
}

/** Reused for the numbers that a checksum covers, but that are not among its bytes. */
const [offsetField, lengthField] = [new Uint8Array(8), new Uint8Array(4)];

// Computes a record's checksum. `checked` is the record without its length, checksum and padding.
function checksum(
  checked: Uint8Array,
  { salt, offset }: Pick<RecordLocation, "salt" | "offset">,
): number {
  // The upper half of the offset is 0, because a segment has at most 1 GiB.
  writeU32(offsetField, 0, offset);
  writeU32(lengthField, 0, checked.byteLength - (RECORD_HEADER_BYTES - CHECKED_FROM));
  return crc32(lengthField, crc32(checked, crc32(offsetField, crc32(salt))));
}
