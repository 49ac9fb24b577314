/*
 * The structure of values with first byte 0xc0 to 0xdf: the number of fixed bytes, the width of the
 * length field, and what the length counts.
 */
const fixedBytes = [
  1, 1, 1, 1, 1, 1, 1, 2, 2, 2, 5, 9, 2, 3, 5, 9, 2, 3, 5, 9, 3, 4, 6, 10, 18, 1, 1, 1, 1, 1, 1, 1,
];
const lengthWidths = [
  0, 0, 0, 0, 1, 2, 4, 1, 2, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 2, 4, 2, 4, 2, 4,
];
const firstArray = 0xdc;
const firstMap = 0xde;

/**
 * Finds the end of a msgpack value in bytes that arrive in pieces. It reads each byte once. It is
 * not recursive: it only counts the remaining values.
 */
export class ValueScanner {
  #values = 1;
  #passed = 0;

  /**
   * Returns the offset after the value at `start`, or -1 if it does not end before `end`. After -1,
   * call it again with more bytes; otherwise the next call starts a new value.
   */
  endOf(bytes: Uint8Array, start: number, end: number): number {
    let at = start + this.#passed;
    let values = this.#values;
    while (values > 0 && at < end) {
      const head = bytes[at] ?? 0;
      if (head < 0x80 || head >= 0xe0) at += 1;
      else if (head < 0x90) {
        at += 1;
        values += 2 * (head & 0xf);
      } else if (head < 0xa0) {
        at += 1;
        values += head & 0xf;
      } else if (head < 0xc0) at += 1 + (head & 0x1f);
      else {
        const width = lengthWidths[head - 0xc0] ?? 0;
        if (at + width >= end) break;
        const length = lengthAt(bytes, at + 1, width);
        at += width + (fixedBytes[head - 0xc0] ?? 0);
        if (head < firstArray) at += length;
        else values += head < firstMap ? length : 2 * length;
      }
      values -= 1;
    }
    if (values > 0 || at > end) {
      this.#values = values;
      this.#passed = at - start;
      return -1;
    }
    this.#values = 1;
    this.#passed = 0;
    return at;
  }
}

/** Reads a big-endian number of at most 4 bytes. */
function lengthAt(bytes: Uint8Array, at: number, width: number): number {
  let length = 0;
  for (let n = 0; n < width; n += 1) length = length * 256 + (bytes[at + n] ?? 0);
  return length;
}
