import { assert } from "./assert.ts";

/** Encodes bytes as a big-endian number in base 36, padded with zeros. */
export function toBase36(bytes: Uint8Array, digits: number): string {
  const text = BigInt(`0x0${bytes.toHex()}`).toString(36);
  assert(text.length <= digits, "the number fits into the digits");
  return text.padStart(digits, "0");
}
