import { type IdCursor, SortedIds } from "./sorted-ids.ts";

/**
 * A sorted list of index entries. A key that is the text of a number is in two of them: in
 * `numerals` as it is, and in `numbers` as the result of {@link encodeNumber}. All other keys are
 * in `words`.
 */
export type KeyList = "words" | "numerals" | "numbers";

/** The distinct index entries of a table, in order. Omits the index without a name. */
export class SortedKeys {
  readonly #lists: Record<KeyList, SortedIds> = {
    words: new SortedIds(),
    numerals: new SortedIds(),
    numbers: new SortedIds(),
  };

  change(action: "add" | "delete", entry: string): void {
    const keyAt = entry.indexOf("/") + 1;
    if (keyAt === 1) return;
    const key = entry.slice(keyAt);
    if (isNumeral(key)) {
      this.#lists.numerals[action](entry);
      this.#lists.numbers[action](entry.slice(0, keyAt) + encodeNumber(Number(key)));
    } else this.#lists.words[action](entry);
  }

  cursor(list: KeyList, reverse: boolean): IdCursor {
    return this.#lists[list].cursor(reverse);
  }
}

/** Whether a key is a number exactly as JavaScript prints it: `-1.5` is, but `007` is not. */
export function isNumeral(key: string): boolean {
  const number = Number(key);
  return !Number.isNaN(number) && String(number) === key;
}

const float = new DataView(new ArrayBuffer(8));
const BYTES = [0, 1, 2, 3, 4, 5, 6, 7];
const SIGN = 0x80;

/** Encodes a number as eight characters that sort as the numbers do. */
export function encodeNumber(number: number): string {
  // Adding 0 turns -0 into 0.
  float.setFloat64(0, number + 0);
  return String.fromCharCode(...BYTES.map((at) => float.getUint8(at) ^ maskOf(at, number < 0)));
}

/** The inverse of {@link encodeNumber}. */
export function decodeNumber(code: string): number {
  const isNegative = code.charCodeAt(0) < SIGN;
  for (const at of BYTES) float.setUint8(at, code.charCodeAt(at) ^ maskOf(at, isNegative));
  return float.getFloat64(0);
}

/** The bits to flip so that floats sort bytewise: all of a negative number, otherwise the sign. */
function maskOf(at: number, isNegative: boolean): number {
  if (isNegative) return 0xff;
  return at === 0 ? SIGN : 0;
}
