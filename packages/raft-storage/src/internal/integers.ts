/**
 * Little-endian unsigned integers. Reads beyond the end return zeros, and writes beyond it do
 * nothing; callers check lengths first. Faster than creating a `DataView` for small records.
 */
export function readU16(bytes: Uint8Array, at: number): number {
  return (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8);
}

/** Like {@link readU16}, for 4 bytes. */
export function readU32(bytes: Uint8Array, at: number): number {
  const low = (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8);
  return (low | ((bytes[at + 2] ?? 0) << 16) | ((bytes[at + 3] ?? 0) << 24)) >>> 0;
}

/** Like {@link readU16}, for 8 bytes. Returns undefined if the number is not a safe integer. */
export function readU64(bytes: Uint8Array, at: number): number | undefined {
  const low = readU32(bytes, at);
  const high = readU32(bytes, at + 4);
  if (high === 0) return low;
  const value = high * 0x1_0000_0000 + low;
  return Number.isSafeInteger(value) ? value : undefined;
}

export function writeU16(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value;
  bytes[at + 1] = value >>> 8;
}

export function writeU32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value;
  bytes[at + 1] = value >>> 8;
  bytes[at + 2] = value >>> 16;
  bytes[at + 3] = value >>> 24;
}

export function writeU64(bytes: Uint8Array, at: number, value: number): void {
  // Most numbers are small, and the remainder of large numbers is slow.
  const isSmall = value <= 0xffff_ffff;
  writeU32(bytes, at, isSmall ? value : value % 0x1_0000_0000);
  writeU32(bytes, at + 4, isSmall ? 0 : Math.floor(value / 0x1_0000_0000));
}
