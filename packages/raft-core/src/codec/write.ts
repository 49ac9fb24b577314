/** The largest number that bitwise operators handle as it is: 31 bits. */
const INT32_MAX = 0x7fff_ffff;
const LARGE_VARINT_BYTES_MIN = 5;
const CONTINUATION_BIT = 0x80;
/** Up to this length, copying in a loop is faster than calling `set`. */
const LOOP_BYTES_MAX = 24;

/**
 * A bytes field that is present but empty. Any other empty array means an absent field. Raft treats
 * both alike; the distinction is needed to encode a decoded message again without changes.
 */
export const PRESENT_EMPTY: Uint8Array = new Uint8Array(0);

/** An absent bytes field. */
export const ABSENT: Uint8Array = new Uint8Array(0);

/** Size of a number as a varint. */
export function varintSize(value: number): number {
  if (value < 0x80) return 1;
  if (value < 0x4000) return 2;
  if (value < 0x20_0000) return 3;
  return value < 0x1000_0000 ? 4 : largeVarintSize(value);
}

function largeVarintSize(value: number): number {
  let size = LARGE_VARINT_BYTES_MIN;
  for (
    let rest = Math.floor(value / 2 ** 35);
    rest > 0;
    rest = Math.floor(rest / CONTINUATION_BIT)
  ) {
    size += 1;
  }
  return size;
}

/** Writes a number as a varint; returns the offset after it. */
export function writeVarint(target: Uint8Array, offset: number, value: number): number {
  if (value > INT32_MAX) return writeLargeVarint(target, offset, value);
  let at = offset;
  let rest = value;
  while (rest >= CONTINUATION_BIT) {
    target[at++] = (rest & 0x7f) | CONTINUATION_BIT;
    rest >>>= 7;
  }
  target[at++] = rest;
  return at;
}

function writeLargeVarint(target: Uint8Array, offset: number, value: number): number {
  let at = offset;
  let rest = value;
  while (rest >= CONTINUATION_BIT) {
    target[at++] = (rest % CONTINUATION_BIT) + CONTINUATION_BIT;
    rest = Math.floor(rest / CONTINUATION_BIT);
  }
  target[at++] = rest;
  return at;
}

/**
 * Writes a varint field with a one-byte tag, even when the number is 0; returns the offset after
 * it.
 */
export function writeUint(target: Uint8Array, offset: number, tag: number, value: number): number {
  target[offset] = tag;
  return writeVarint(target, offset + 1, value);
}

/** Size of a length-delimited field with `length` bytes of content and a one-byte tag. */
export function blockSize(length: number): number {
  return 1 + varintSize(length) + length;
}

/** Size of a bytes field; 0 when it is absent. */
export function bytesSize(data: Uint8Array): number {
  const { byteLength } = data;
  if (byteLength > 0) return blockSize(byteLength);
  return data === PRESENT_EMPTY ? 2 : 0;
}

/** Writes a bytes field unless it is absent; returns the offset after it. */
export function writeBytes(
  target: Uint8Array,
  offset: number,
  tag: number,
  data: Uint8Array,
): number {
  const { byteLength } = data;
  if (byteLength === 0 && data !== PRESENT_EMPTY) return offset;
  const start = writeUint(target, offset, tag, byteLength);
  if (byteLength > LOOP_BYTES_MAX) target.set(data, start);
  else for (let at = 0; at < byteLength; at += 1) target[start + at] = data[at] ?? 0;
  return start + byteLength;
}
