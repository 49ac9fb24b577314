import * as zlib from "node:zlib";

/** CRC-32 of bytes; `value` is that of the bytes before them. */
export type Crc32 = (bytes: Uint8Array, value?: number) => number;

const POLYNOMIAL = 0xedb8_8320;
const TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let value = byte;
  for (let bit = 0; bit < 8; bit += 1) value = (value >>> 1) ^ (value & 1 ? POLYNOMIAL : 0);
  return value;
});

/** A JavaScript CRC-32 for Node before 20.15, whose zlib has none. */
export const crc32Fallback: Crc32 = (bytes, value = 0) => {
  let crc = ~value;
  for (const byte of bytes) crc = (crc >>> 8) ^ (TABLE[(crc ^ byte) & 0xff] ?? 0);
  return ~crc >>> 0;
};

// `zlib.crc32` is missing in some supported Node versions, despite its type declaration.
const platform: { readonly crc32?: Crc32 } = zlib;

// eslint-disable-next-line n/no-unsupported-features/node-builtins -- where it is missing, ours is used
export const crc32: Crc32 = platform.crc32 ?? crc32Fallback;
