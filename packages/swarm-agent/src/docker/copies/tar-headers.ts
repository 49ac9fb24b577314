// Writes tar headers for the entries of a copy. `tar-stream` can write only UTF-8, but names and
// attributes may be any bytes.
import { TAR_BLOCK_BYTES, tarChecksumOf } from "@waggle/swarm-state/internal";
import type { CopyEntry } from "./records.ts";

/** The types of tar, by those of `find`. */
const TYPES: Readonly<Record<string, string>> = {
  f: "0",
  hard: "1",
  l: "2",
  c: "3",
  b: "4",
  d: "5",
  p: "6",
};

const EXTENDED_HEADER_TYPE = "x";

/** Where fields begin in a header. */
const OFFSETS = { mode: 100, size: 124, checksum: 148, magic: 257, deviceMajor: 329 };

/** From this size on, the field of a header is too short for octal digits. */
const BINARY_SIZE_MIN = 8 ** 11;

/** The data that follow the header of a file. */
interface Content {
  readonly bytes: number;
  /** The size of the file, if the data leave out its holes. */
  readonly sparseSize?: number;
}

/**
 * An extended header with the entry's path, owner, time and attributes, and then the header that it
 * describes.
 */
export function headerOf(path: string, entry: CopyEntry, content: Content = { bytes: 0 }): Buffer {
  const { kind, mode, uid, gid, mtime, target, device = 0, attributes = [] } = entry;
  const fields = { path, uid, gid, mtime, ...(target === "" ? {} : { linkpath: target }) };
  const sparse = content.sparseSize === undefined ? {} : sparseFieldsOf(path, content.sparseSize);
  const records = [...Object.entries({ ...fields, ...sparse }), ...attributes]
    .map(recordOf)
    .join("");
  const paddedLength = Math.ceil(records.length / TAR_BLOCK_BYTES) * TAR_BLOCK_BYTES;
  return Buffer.concat([
    blockOf(EXTENDED_HEADER_TYPE, { size: records.length }),
    Buffer.from(records.padEnd(paddedLength, "\0"), "latin1"),
    blockOf(TYPES[kind] ?? "0", { size: content.bytes, mode, ...splitDevice(device) }),
  ]);
}

function sparseFieldsOf(path: string, size: number): Record<string, string | number> {
  return {
    "GNU.sparse.major": 1,
    "GNU.sparse.minor": 0,
    "GNU.sparse.name": path,
    "GNU.sparse.realsize": size,
  };
}

/**
 * A record is `LENGTH KEY=VALUE`. Its length counts its own digits, which may make it one digit
 * longer.
 */
function recordOf([key, value]: readonly [string, string | number]): string {
  const text = ` ${key}=${value}\n`;
  const guess = text.length + String(text.length).length;
  const length = text.length + String(guess).length;
  return `${length}${text}`;
}

/** Splits the number of a device as Linux does. */
function splitDevice(device: number): { readonly major: number; readonly minor: number } {
  return { major: (device >>> 8) & 0xfff, minor: (device & 0xff) | ((device >>> 12) & 0xfff00) };
}

/**
 * The name stays empty, and the owner and the time stay 0, because the extended header has them.
 */
function blockOf(type: string, { size = 0, mode = 0, major = 0, minor = 0 }): Buffer {
  const owner = octal(0) + octal(0);
  const time = octal(0, 12);
  const blankChecksum = octal(0);
  const block = Buffer.alloc(TAR_BLOCK_BYTES);
  const sizeField = octal(size % BINARY_SIZE_MIN, 12);
  block.write(octal(mode) + owner + sizeField + time + blankChecksum + type, OFFSETS.mode);
  if (size >= BINARY_SIZE_MIN) {
    block.writeBigUInt64BE(BigInt(size), block.writeUInt32BE(0x8000_0000, OFFSETS.size));
  }
  block.write("ustar\x0000", OFFSETS.magic);
  block.write(octal(major) + octal(minor), OFFSETS.deviceMajor);
  block.write(octal(tarChecksumOf(block)), OFFSETS.checksum);
  return block;
}

/** A field of `bytes` bytes, of which the last is a zero. */
function octal(number: number, bytes = 8): string {
  return `${number.toString(8).padStart(bytes - 1, "0")}\0`;
}
