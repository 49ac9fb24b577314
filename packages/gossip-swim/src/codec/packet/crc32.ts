const polynomial = 0xedb8_8320;

/**
 * Four tables of 256 values: the effect of a byte on the checksum if 0, 1, 2 or 3 more bytes
 * follow.
 */
const tables = new Int32Array(4 * 256);
for (let byte = 0; byte < 256; byte += 1) {
  let rest = byte;
  for (let bit = 0; bit < 8; bit += 1) rest = (rest >>> 1) ^ (rest & 1 ? polynomial : 0);
  tables[byte] = rest;
}
for (let at = 256; at < tables.length; at += 1) {
  const before = tables[at - 256] ?? 0;
  tables[at] = (before >>> 8) ^ (tables[before & 0xff] ?? 0);
}

/** CRC-32 (IEEE 802.3) of `bytes` from `start`, as an unsigned number. */
export function crc32(bytes: Uint8Array, start: number): number {
  let crc = -1;
  let at = start;
  for (; at + 4 <= bytes.length; at += 4) {
    crc =
      (tables[768 + ((crc ^ (bytes[at] ?? 0)) & 0xff)] ?? 0) ^
      (tables[512 + (((crc >>> 8) ^ (bytes[at + 1] ?? 0)) & 0xff)] ?? 0) ^
      (tables[256 + (((crc >>> 16) ^ (bytes[at + 2] ?? 0)) & 0xff)] ?? 0) ^
      (tables[(crc >>> 24) ^ (bytes[at + 3] ?? 0)] ?? 0);
  }
  for (; at < bytes.length; at += 1) {
    crc = (crc >>> 8) ^ (tables[(crc ^ (bytes[at] ?? 0)) & 0xff] ?? 0);
  }
  return ~crc >>> 0;
}
