/** Incremental CRC-32 (IEEE 802.3, reflected). */
export class Crc32 {
  #state = -1;
  readonly #table: Int32Array = crcTables();

  update(bytes: Uint8Array): void {
    let state = this.#state;
    const table = this.#table;
    let at = 0;
    const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    // Slicing-by-8: the eight look-ups do not wait for each other.
    for (; at + 8 <= bytes.length; at += 8) {
      state =
        sumOfWord(table, 1_024, state ^ words.getInt32(at, true)) ^
        sumOfWord(table, 0, words.getInt32(at + 4, true));
    }
    for (; at < bytes.length; at++) {
      state = (state >>> 8) ^ (table[(state ^ (bytes[at] ?? 0)) & 0xff] ?? 0);
    }
    this.#state = state;
  }

  /** The checksum so far, unsigned. */
  get value(): number {
    return ~this.#state >>> 0;
  }
}

/** Looks up the bytes of a word in the four tables from `start` on. */
function sumOfWord(table: Int32Array, start: number, word: number): number {
  return (
    (table[start + 768 + (word & 0xff)] ?? 0) ^
    (table[start + 512 + ((word >>> 8) & 0xff)] ?? 0) ^
    (table[start + 256 + ((word >>> 16) & 0xff)] ?? 0) ^
    (table[start + (word >>> 24)] ?? 0)
  );
}

/**
 * Eight tables of 256 entries. Table `n` has the sum of a byte that is followed by `n` zero bytes.
 */
function crcTables(): Int32Array {
  const table = new Int32Array(8 * 256);
  for (let byte = 0; byte < 256; byte++) {
    let sum = byte;
    for (let at = byte; at < table.length; at += 256) {
      for (let bit = 0; bit < 8; bit++) sum = sum & 1 ? (sum >>> 1) ^ 0xedb88320 : sum >>> 1;
      table[at] = sum;
    }
  }
  return table;
}
