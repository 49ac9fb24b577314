import type { CodecErrorCode } from "../../errors.ts";
import { clearCode, codeBitsMax, codeBitsMin, endCode } from "./codes.ts";

const codeCount = 2 ** codeBitsMax;

/**
 * Reverses `compressLzw`. Allocates memory only for actual data. Returns an error code if the data
 * is invalid: `too-large` above `bytesMax`, `truncated` without an end code, `malformed` for an
 * unassigned code.
 */
export function decompressLzw(bytes: Uint8Array, bytesMax: number): Uint8Array | CodecErrorCode {
  // The table stores only offsets and lengths: each string already occurs in the output, as an
  // earlier string followed by one more byte.
  const numbers = Math.min(codeCount, endCode + bytes.length + 2);
  const starts = new Int32Array(numbers);
  const lengths = new Int32Array(numbers);
  let output = new Uint8Array(Math.min(bytesMax, 4 * bytes.length));
  let length = 0;
  let width = codeBitsMin;
  let newest = endCode;
  let bits = 0;
  let bitCount = 0;
  let at = 0;
  for (;;) {
    for (; bitCount < width; bitCount += 8) {
      if (at >= bytes.length) return "truncated";
      bits |= (bytes[at++] ?? 0) << bitCount;
    }
    const code = bits & ((1 << width) - 1);
    bits >>>= width;
    bitCount -= width;
    if (code === endCode) return output.subarray(0, length);
    if (code === clearCode) {
      width = codeBitsMin;
      newest = endCode;
      continue;
    }
    if (code > newest) return "malformed";
    const stringLength = code < clearCode ? 1 : (lengths[code] ?? 0);
    const lengthNext = length + stringLength;
    if (lengthNext > bytesMax) return "too-large";
    if (lengthNext > output.length) output = larger(output, Math.min(bytesMax, 2 * lengthNext));
    if (code < clearCode) output[length] = code;
    else copyWithin(output, starts[code] ?? 0, length, stringLength);
    // The last code is assigned once. Then nothing changes until the clear code.
    if (newest < codeCount - 1) {
      newest += 1;
      starts[newest] = length;
      lengths[newest] = stringLength + 1;
      if (newest === 1 << width && width < codeBitsMax) width += 1;
    }
    length = lengthNext;
  }
}

/** Copies forwards byte by byte, because source and target may overlap. */
function copyWithin(bytes: Uint8Array, from: number, to: number, length: number): void {
  for (let n = 0; n < length; n += 1) bytes[to + n] = bytes[from + n] ?? 0;
}

function larger(bytes: Uint8Array, size: number): Uint8Array<ArrayBuffer> {
  const grown = new Uint8Array(size);
  grown.set(bytes);
  return grown;
}
