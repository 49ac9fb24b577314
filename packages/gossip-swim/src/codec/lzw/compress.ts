import { clearCode, codeBitsMax, codeBitsMin, endCode } from "./codes.ts";

/** The last code is never assigned. The table is cleared instead. */
const codeMax = 2 ** codeBitsMax - 1;
const hashFactor = 0x9e37_79b1;

/**
 * Produces the same bytes as Go's `compress/lzw`. Returns undefined if the result would exceed
 * `bytesMax`.
 */
export function compressLzw(bytes: Uint8Array, bytesMax: number): Uint8Array | undefined {
  const writer = new CodeWriter(Math.min(bytesMax, worstBytes(bytes.length)));
  const strings = new StringTable(bytes.length);
  writer.put(clearCode);
  let prefix = bytes[0];
  if (prefix !== undefined) {
    for (let at = 1; at < bytes.length && !writer.isFull; at += 1) {
      const byte = bytes[at] ?? 0;
      const code = strings.find(prefix, byte);
      if (code > 0) prefix = code;
      else {
        writer.put(prefix);
        if (writer.count()) strings.add(prefix, byte, writer.codeLast);
        else strings.clear();
        prefix = byte;
      }
    }
    writer.put(prefix);
    writer.count();
  }
  writer.put(endCode);
  return writer.finish();
}

/** The size if no string repeats: each byte becomes a code of full width. */
function worstBytes(length: number): number {
  return Math.ceil(((length + 4) * codeBitsMax * 1.01) / 8) + 4;
}

/** Packs codes of increasing width into bytes. */
class CodeWriter {
  readonly #bytes: Uint8Array;
  readonly #bytesMax: number;
  #at = 0;
  #bits = 0;
  #bitCount = 0;
  #width = codeBitsMin;
  /** The most recently assigned code. */
  codeLast = endCode;

  constructor(bytesMax: number) {
    // Includes spare capacity for the bytes written between two size checks.
    this.#bytes = new Uint8Array(bytesMax + 8);
    this.#bytesMax = bytesMax;
  }

  get isFull(): boolean {
    return this.#at > this.#bytesMax;
  }

  put(code: number): void {
    this.#bits |= code << this.#bitCount;
    this.#bitCount += this.#width;
    while (this.#bitCount >= 8) {
      this.#bytes[this.#at++] = this.#bits;
      this.#bits >>>= 8;
      this.#bitCount -= 8;
    }
  }

  /**
   * Assigns the next code; call it after writing each code. Returns false when the codes are
   * exhausted, and the table is then cleared.
   */
  count(): boolean {
    this.codeLast += 1;
    if (this.codeLast === 1 << this.#width) this.#width += 1;
    if (this.codeLast < codeMax) return true;
    this.put(clearCode);
    this.#width = codeBitsMin;
    this.codeLast = endCode;
    return false;
  }

  finish(): Uint8Array | undefined {
    if (this.#bitCount > 0) this.#bytes[this.#at++] = this.#bits;
    return this.isFull ? undefined : this.#bytes.subarray(0, this.#at);
  }
}

/**
 * Maps a string, given by the code of its prefix and its last byte, to its code: a hash table with
 * linear probing. Each slot holds all three; 0 is an empty slot.
 */
class StringTable {
  readonly #slots: Int32Array;
  readonly #shift: number;

  /** `strings`: maximum number of entries. The table is never more than half full. */
  constructor(strings: number) {
    const bits = 33 - Math.clz32(Math.min(strings, codeMax));
    this.#slots = new Int32Array(2 ** bits);
    this.#shift = 32 - bits;
  }

  /** Returns 0 if the string is unknown. */
  find(prefix: number, byte: number): number {
    const slots = this.#slots;
    const key = (prefix << 8) | byte;
    let at = Math.imul(key, hashFactor) >>> this.#shift;
    for (;;) {
      const slot = slots[at] ?? 0;
      if (slot === 0) return 0;
      if (slot >>> codeBitsMax === key) return slot & codeMax;
      at = (at + 1) & (slots.length - 1);
    }
  }

  add(prefix: number, byte: number, code: number): void {
    const slots = this.#slots;
    const key = (prefix << 8) | byte;
    let at = Math.imul(key, hashFactor) >>> this.#shift;
    while (slots[at] !== 0) at = (at + 1) & (slots.length - 1);
    slots[at] = (key << codeBitsMax) | code;
  }

  clear(): void {
    this.#slots.fill(0);
  }
}
