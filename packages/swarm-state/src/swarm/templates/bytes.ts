import { decodeUtf8, encodeUtf8 } from "../../helpers/utf8.ts";

/**
 * A string with one character for each byte. Go's strings are bytes: `len`, `slice` and `lt` depend
 * on that.
 */
export type Bytes = string;

const NOT_ASCII = /[\u0080-\uffff]/;
const CHARACTERS_PER_CALL = 4096;

/** One character in UTF-8, or else one byte. */
const CHARACTER =
  /[\xc2-\xdf][\x80-\xbf]|(?:\xe0[\xa0-\xbf]|[\xe1-\xec\xee\xef][\x80-\xbf]|\xed[\x80-\x9f])[\x80-\xbf]|(?:\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf]|\xf4[\x80-\x8f])[\x80-\xbf]{2}|[^]/g;

export function isAscii(text: string): boolean {
  return !NOT_ASCII.test(text);
}

export function toBytes(text: string): Bytes {
  if (isAscii(text)) return text;
  const encoded = encodeUtf8(text);
  let bytes = "";
  for (let at = 0; at < encoded.length; at += CHARACTERS_PER_CALL) {
    const part = encoded.subarray(at, at + CHARACTERS_PER_CALL);
    bytes += String.fromCharCode.apply(undefined, part as unknown as number[]);
  }
  return bytes;
}

/** A byte that is not part of a character becomes U+FFFD. */
export function toText(bytes: Bytes): string {
  if (isAscii(bytes)) return bytes;
  return decode(bytes) ?? bytes.replace(CHARACTER, (each) => decode(each) ?? "\ufffd");
}

/** `undefined` if the bytes are not UTF-8. */
export function decode(bytes: Bytes): string | undefined {
  if (bytes.length === 1) return isAscii(bytes) ? bytes : undefined;
  const array = new Uint8Array(bytes.length);
  for (let at = 0; at < bytes.length; at++) array[at] = bytes.charCodeAt(at);
  return decodeUtf8(array);
}

export function charactersOf(bytes: Bytes): readonly Bytes[] {
  return bytes.match(CHARACTER) ?? [];
}

/** The character with this number, or U+FFFD if Unicode has none. */
export function characterOf(point: bigint): Bytes {
  return toBytes(point < 0n || point > 0x10ffffn ? "\ufffd" : String.fromCodePoint(Number(point)));
}

export function hex(number: number, digits: number): string {
  return number.toString(16).padStart(digits, "0");
}
