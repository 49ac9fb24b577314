import { crc32 } from "node:zlib";
import type { WrappedKey } from "./provider.ts";
import { KEY_ID_BYTES_MAX, KEYS_MAX, WRAPPED_KEY_BYTES_MAX } from "../../limits.ts";
import { readU16, readU32 } from "../../internal/integers.ts";

/**
 * The data keys of a store, each wrapped by the key provider. All numbers are little-endian. The
 * file is replaced as a whole by renaming.
 *
 * ```
 *  0  magic "WAGGKEYS"
 *  8  u32 version, 1
 * 12  u32 number of keys
 * 16  per key: u32 id, u16 length of the wrapping key's id, u16 length of the wrapped key, then both
 *  …  u32 crc32 of everything before
 * ```
 */
export interface StoredKey {
  /** Starts at 1. The highest one is the current key. */
  readonly id: number;
  readonly wrapped: WrappedKey;
}

const MAGIC = "WAGGKEYS";
const VERSION = 1;
const HEAD_BYTES = 16;
const KEY_HEAD_BYTES = 8;
const CRC_BYTES = 4;

/** Maximum size of the file. */
export const KEYS_FILE_BYTES_MAX: number =
  HEAD_BYTES + KEYS_MAX * (KEY_HEAD_BYTES + KEY_ID_BYTES_MAX + WRAPPED_KEY_BYTES_MAX) + CRC_BYTES;

export function encodeKeys(keys: readonly StoredKey[]): Uint8Array {
  const parts = keys.map(({ id, wrapped }) => {
    const name = Buffer.from(wrapped.keyId, "utf8");
    const head = Buffer.alloc(KEY_HEAD_BYTES);
    head.writeUInt32LE(id, 0);
    head.writeUInt16LE(name.byteLength, 4);
    head.writeUInt16LE(wrapped.bytes.byteLength, 6);
    return Buffer.concat([head, name, wrapped.bytes]);
  });
  const head = Buffer.alloc(HEAD_BYTES);
  head.write(MAGIC, "latin1");
  head.writeUInt32LE(VERSION, 8);
  head.writeUInt32LE(keys.length, 12);
  const crc = Buffer.alloc(CRC_BYTES);
  const body = Buffer.concat([head, ...parts]);
  crc.writeUInt32LE(crc32(body), 0);
  return new Uint8Array(Buffer.concat([body, crc]));
}

/** Decodes the keys file. Returns an error message if it is invalid. */
export function decodeKeys(bytes: Uint8Array): readonly StoredKey[] | string {
  const end = bytes.byteLength - CRC_BYTES;
  if (end < HEAD_BYTES) return "the file is shorter than its header";
  if (readU32(bytes, end) !== crc32(bytes.subarray(0, end))) return "the checksum does not match";
  if (Buffer.from(bytes.subarray(0, 8)).toString("latin1") !== MAGIC) {
    return "this is not a key file";
  }
  const version = readU32(bytes, 8);
  if (version !== VERSION) return `unknown format version ${version}`;
  const count = readU32(bytes, 12);
  const keys: StoredKey[] = [];
  let at = HEAD_BYTES;
  for (let read = 0; read < count; read += 1) {
    if (at + KEY_HEAD_BYTES > end) return "a key is incomplete";
    const id = readU32(bytes, at);
    const wrappedAt = at + KEY_HEAD_BYTES + readU16(bytes, at + 4);
    const next = wrappedAt + readU16(bytes, at + 6);
    if (next > end) return "a key is incomplete";
    const keyId = Buffer.from(bytes.subarray(at + KEY_HEAD_BYTES, wrappedAt)).toString("utf8");
    keys.push({ id, wrapped: { keyId, bytes: bytes.slice(wrappedAt, next) } });
    at = next;
  }
  return at === end ? keys : "there is unexpected data after the keys";
}
