/** Whether two arrays have the same content. */
export function isSameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a === b || (a.length === b.length && isAt(a, 0, b));
}

/** Whether `bytes` contain `expected` at `start`. */
export function isAt(bytes: Uint8Array, start: number, expected: Uint8Array): boolean {
  for (let n = 0; n < expected.length; n += 1) if (bytes[start + n] !== expected[n]) return false;
  return true;
}
