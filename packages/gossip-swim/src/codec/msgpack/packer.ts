import { assert } from "../../internal/assert.ts";
import { copyTo } from "../bytes.ts";
import { encodeText } from "../text.ts";

/**
 * Writes raw bytes and msgpack like Go's encoder: the oldest formats for text and bytes, the
 * smallest for unsigned integers. Consecutive messages share one buffer, because allocating small
 * arrays takes longer than filling them.
 */
export class Packer {
  readonly #blockBytes: number;
  #block: Uint8Array;
  #start = 0;
  #at = 0;

  /** `blockBytes`: the size of a buffer. Larger messages get a larger one. */
  constructor(blockBytes: number) {
    this.#blockBytes = blockBytes;
    this.#block = new Uint8Array(blockBytes);
  }

  /** Starts a new message and discards an unfinished one. */
  begin(): void {
    this.#at = this.#start;
  }

  /**
   * Returns the bytes since `begin` as a view of the shared buffer. Do not keep it for long,
   * because it keeps the buffer in memory.
   */
  take(): Uint8Array {
    const bytes = this.#block.subarray(this.#start, this.#at);
    this.#start = this.#at;
    return bytes;
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#block[this.#at++] = value;
  }

  /** Big-endian. */
  u16(value: number): void {
    this.#reserve(2);
    this.#block[this.#at++] = value >>> 8;
    this.#block[this.#at++] = value;
  }

  /** Big-endian. */
  u32(value: number): void {
    this.u16(value >>> 16);
    this.u16(value & 0xffff);
  }

  /** Writes bytes unchanged. */
  raw(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    copyTo(this.#block, this.#at, bytes);
    this.#at += bytes.length;
  }

  /** An unsigned integer of up to 53 bits. */
  uint(value: number): void {
    assert(value >= 0 && Number.isSafeInteger(value), "not an unsigned integer of 53 bits");
    if (value < 0x80) this.byte(value);
    else if (value < 0x100) {
      this.byte(0xcc);
      this.byte(value);
    } else if (value < 0x1_0000) {
      this.byte(0xcd);
      this.u16(value);
    } else if (value <= 0xffff_ffff) {
      this.byte(0xce);
      this.u32(value);
    } else {
      this.byte(0xcf);
      this.u32(Math.floor(value / 2 ** 32));
      this.u32(value);
    }
  }

  /** A floating-point number in eight bytes. */
  double(value: number): void {
    const bytes = new Uint8Array(8);
    new DataView(bytes.buffer).setFloat64(0, value);
    this.byte(0xcb);
    this.raw(bytes);
  }

  /** Starts a map with this number of keys, each followed by its value. */
  map(fields: number): void {
    if (fields < 0x10) this.byte(0x80 | fields);
    else this.#count(0xde, fields);
  }

  /** Starts a list with this number of values. */
  list(values: number): void {
    if (values < 0x10) this.byte(0x90 | values);
    else this.#count(0xdc, values);
  }

  bool(value: boolean): void {
    this.byte(value ? 0xc3 : 0xc2);
  }

  text(value: string): void {
    const { length } = value;
    if (length >= 0x20) {
      this.#anyText(value);
      return;
    }
    this.#reserve(1 + length);
    const block = this.#block;
    let at = this.#at;
    block[at++] = 0xa0 | length;
    for (let n = 0; n < length; n += 1) {
      const code = value.charCodeAt(n);
      if (code >= 0x80) {
        this.#anyText(value);
        return;
      }
      block[at++] = code;
    }
    this.#at = at;
  }

  #anyText(value: string): void {
    const bytes = encodeText(value);
    this.#length(bytes.length);
    this.raw(bytes);
  }

  /** Writes nil for an empty value, as Go does for a nil slice. */
  bytes(value: Uint8Array): void {
    if (value.length === 0) {
      this.byte(0xc0);
      return;
    }
    this.#length(value.length);
    this.raw(value);
  }

  /** Writes a count above 15. `head` is the type byte for a 16-bit count. */
  #count(head: number, count: number): void {
    if (count < 0x1_0000) {
      this.byte(head);
      this.u16(count);
    } else {
      this.byte(head + 1);
      this.u32(count);
    }
  }

  #length(length: number): void {
    if (length < 0x20) this.byte(0xa0 | length);
    else this.#count(0xda, length);
  }

  #reserve(more: number): void {
    if (more > this.#block.length - this.#at) this.#grow(more);
  }

  #grow(more: number): void {
    const written = this.#block.subarray(this.#start, this.#at);
    const block = new Uint8Array(Math.max(this.#blockBytes, 2 * (written.length + more)));
    block.set(written);
    this.#block = block;
    this.#start = 0;
    this.#at = written.length;
  }
}
