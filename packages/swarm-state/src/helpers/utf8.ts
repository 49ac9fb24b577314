// Every JavaScript runtime has these two, but this package is compiled without the types of any
// runtime.
declare const TextEncoder: new () => {
  encodeInto(text: string, bytes: Uint8Array): { read: number; written: number };
};
declare const TextDecoder: new (
  label: string,
  options: object,
) => { decode(bytes: Uint8Array): string };

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const NON_ASCII = /[\u0080-\uffff]/;

/** Length of `text` in UTF-8 bytes. A lone surrogate counts as U+FFFD: three bytes. */
export function utf8Length(text: string): number {
  let bytes = text.length;
  if (!NON_ASCII.test(text)) return bytes;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) continue;
    if (unit < 0x800) bytes += 1;
    else if (isSurrogatePair(text, i, unit)) {
      bytes += 2;
      i += 1;
    } else bytes += 2;
  }
  return bytes;
}

/** Encodes `text` as UTF-8, leaving `offset` bytes free at the start for a header. */
export function encodeUtf8(text: string, offset = 0): Uint8Array {
  // Most texts are ASCII, which needs only one pass.
  const bytes = new Uint8Array(offset + text.length);
  if (encoder.encodeInto(text, bytes.subarray(offset)).read === text.length) return bytes;
  const longer = new Uint8Array(offset + utf8Length(text));
  encoder.encodeInto(text, longer.subarray(offset));
  return longer;
}

/**
 * Writes `text` into `bytes`, and returns its length there. Returns undefined if it does not fit.
 */
export function writeUtf8(text: string, bytes: Uint8Array): number | undefined {
  const { read, written } = encoder.encodeInto(text, bytes);
  return read === text.length ? written : undefined;
}

/** Decodes the bytes from `start` on. Returns undefined if they are not valid UTF-8. */
export function decodeUtf8(bytes: Uint8Array, start = 0): string | undefined {
  try {
    return decoder.decode(bytes.subarray(start));
  } catch {
    return undefined;
  }
}

function isSurrogatePair(text: string, i: number, unit: number): boolean {
  if (unit < 0xd800 || unit > 0xdbff) return false;
  const next = text.charCodeAt(i + 1);
  return next >= 0xdc00 && next <= 0xdfff;
}
