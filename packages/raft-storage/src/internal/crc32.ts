const POLYNOMIAL = 0xedb8_8320;
const TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let value = byte;
  for (let bit = 0; bit < 8; bit += 1) value = (value >>> 1) ^ (value & 1 ? POLYNOMIAL : 0);
  return value;
});

/**
 * Computes the same CRC-32 as `zlib.crc32`, in plain JavaScript. `value` is the CRC-32 of the
 * preceding bytes.
 */
export function crc32(bytes: Uint8Array, value = 0): number {
  let crc = ~value;
  for (const byte of bytes) crc = (crc >>> 8) ^ (TABLE[(crc ^ byte) & 0xff] ?? 0);
  return ~crc >>> 0;
}

/** CRC-32 of a little-endian u32. `value` is the CRC-32 of the preceding bytes. */
export function crc32OfU32(number: number, value: number): number {
  let crc = ~value ^ number;
  for (let byte = 0; byte < 4; byte += 1) crc = (crc >>> 8) ^ (TABLE[crc & 0xff] ?? 0);
  return ~crc >>> 0;
}
