import type { CodecErrorCode } from "../../errors.ts";
import { copyOf } from "../bytes.ts";
import { sharedCopyOf } from "../shared-bytes.ts";
import type { Fields } from "./shape.ts";
import { decodeText } from "../text.ts";
import { ValueScanner } from "./value-scanner.ts";

const nil = 0xc0;

/**
 * Reads one struct, in every form that Go's decoder accepts: keys in any order, unknown keys, lists
 * instead of maps, any width of integers and lengths, nil for any value. Call `field` and then the
 * method for the field's type, until `field` returns undefined.
 *
 * It never throws. After an error, `field` returns undefined and values are zero or empty.
 */
export class StructReader<Name extends string> {
  readonly #shape: Fields<Name>;
  readonly #bytes: Uint8Array;
  readonly #end: number;
  #at: number;
  /** Number of remaining fields. */
  #left = 0;
  /** Expected position of the next field in the shape. */
  #next = 0;
  #isList = false;
  #fault: CodecErrorCode | undefined = undefined;

  constructor(shape: Fields<Name>, bytes: Uint8Array, start: number, end: number) {
    this.#shape = shape;
    this.#bytes = bytes;
    this.#at = start;
    this.#end = end;
    const head = this.#byte();
    if ((head & 0xf0) === 0x80) this.#left = head & 0xf;
    else this.#openOther(head);
  }

  /** The first error, if any. */
  get fault(): CodecErrorCode | undefined {
    return this.#fault;
  }

  /** Returns the next known field. Read its value before the next call. */
  field(): Name | undefined {
    while (this.#left > 0) {
      this.#left -= 1;
      const place = this.#isList ? this.#next : this.#place();
      if (place >= 0) this.#next = place + 1;
      const name = (this.#isList ? this.#shape.declared : this.#shape.sorted)[place];
      if (name !== undefined) return name;
      this.#skip();
    }
    return undefined;
  }

  /** An integer from 0 to `max`. */
  uint(max: number): number {
    const head = this.#byte();
    const value = head < 0x80 ? head : this.#wideInt(head);
    if (value >= 0 && value <= max) return value;
    this.#fail("malformed");
    return 0;
  }

  bool(): boolean {
    const head = this.#byte();
    if (head === 0xc3 || head === 1) return true;
    if (head !== 0xc2 && head !== 0 && head !== nil) this.#fail("malformed");
    return false;
  }

  text(bytesMax: number): string {
    const length = this.#content(bytesMax);
    return decodeText(this.#bytes, this.#at - length, this.#at);
  }

  /** Returns a copy. */
  bytes(bytesMax: number): Uint8Array {
    if (this.#isAtList()) return this.#byteList(bytesMax);
    const length = this.#content(bytesMax);
    return copyOf(this.#bytes, this.#at - length, this.#at);
  }

  /** Returns a copy that may be shared. Do not modify it. */
  sharedBytes(bytesMax: number): Uint8Array {
    if (this.#isAtList()) return this.#byteList(bytesMax);
    const length = this.#content(bytesMax);
    return sharedCopyOf(this.#bytes, this.#at - length, this.#at);
  }

  /** Returns a view, not a copy. */
  view(): Uint8Array {
    const length = this.#content(Infinity);
    return this.#bytes.subarray(this.#at - length, this.#at);
  }

  /** Skips these bytes if they come next. Returns whether they did. */
  #accepts(expected: Uint8Array): boolean {
    const { length } = expected;
    const bytes = this.#bytes;
    const at = this.#at;
    if (length > this.#end - at) return false;
    for (let n = 0; n < length; n += 1) if (bytes[at + n] !== expected[n]) return false;
    this.#at = at + length;
    return true;
  }

  #fail(fault: CodecErrorCode): void {
    this.#fault ??= fault;
    this.#at = this.#end;
    this.#left = 0;
  }

  #byte(): number {
    if (this.#at < this.#end) return this.#bytes[this.#at++] ?? 0;
    this.#fail("truncated");
    return nil;
  }

  /**
   * Reads a big-endian number of `width` bytes. Above 53 bits, it is inexact, and too large for any
   * field.
   */
  #number(width: number): number {
    if (width > this.#end - this.#at) {
      this.#fail("truncated");
      return 0;
    }
    const bytes = this.#bytes;
    const end = this.#at + width;
    let value = 0;
    for (let at = this.#at; at < end; at += 1) value = value * 256 + (bytes[at] ?? 0);
    this.#at = end;
    return value;
  }

  #openOther(head: number): void {
    this.#isList = (head & 0xf0) === 0x90 || head === 0xdc || head === 0xdd;
    if ((head & 0xf0) === 0x90) this.#left = head & 0xf;
    else if (head === 0xdc || head === 0xde) this.#left = this.#number(2);
    else if (head === 0xdd || head === 0xdf) this.#left = this.#number(4);
    else if (head !== nil) this.#fail("malformed");
  }

  /** Reads a key. Returns its position in the shape, or -1. */
  #place(): number {
    const keys = this.#shape.sortedKeys;
    const expected = keys[this.#next];
    if (expected !== undefined && this.#accepts(expected)) return this.#next;
    const length = this.#content(Infinity);
    const start = this.#at - length;
    return keys.findIndex((key) => key.length === length + 1 && isSame(this.#bytes, start, key));
  }

  #skip(): void {
    const end = new ValueScanner().endOf(this.#bytes, this.#at, this.#end);
    if (end < 0) this.#fail("truncated");
    else this.#at = end;
  }

  #wideInt(head: number): number {
    if (head === nil) return 0;
    if (head >= 0xcc && head <= 0xcf) return this.#number(1 << (head - 0xcc));
    if (head < 0xd0 || head > 0xd3) return -1;
    const width = 1 << (head - 0xd0);
    const value = this.#number(width);
    return value < 2 ** (8 * width - 1) ? value : -1;
  }

  /** Skips text or bytes and returns their length. */
  #content(bytesMax: number): number {
    const head = this.#byte();
    const length = (head & 0xe0) === 0xa0 ? head & 0x1f : this.#lengthAfter(head);
    if (length > this.#end - this.#at) this.#fail("truncated");
    else if (length > bytesMax) this.#fail("too-large");
    else {
      this.#at += length;
      return length;
    }
    return 0;
  }

  #lengthAfter(head: number): number {
    switch (head) {
      case nil:
        return 0;
      case 0xc4:
      case 0xd9:
        return this.#number(1);
      case 0xc5:
      case 0xda:
        return this.#number(2);
      case 0xc6:
      case 0xdb:
        return this.#number(4);
      default:
        this.#fail("malformed");
        return 0;
    }
  }

  #isAtList(): boolean {
    const head = this.#bytes[this.#at] ?? 0;
    return (head & 0xf0) === 0x90 || head === 0xdc || head === 0xdd;
  }

  /** Reads bytes that are encoded as a list of integers. */
  #byteList(bytesMax: number): Uint8Array {
    const head = this.#byte();
    const length = head < 0xa0 ? head & 0xf : this.#number(head === 0xdc ? 2 : 4);
    if (length > this.#end - this.#at) this.#fail("truncated");
    else if (length > bytesMax) this.#fail("too-large");
    const bytes: number[] = [];
    while (bytes.length < length && this.#fault === undefined) bytes.push(this.uint(0xff));
    return Uint8Array.from(bytes);
  }
}

/** Compares `bytes` at `start` with a msgpack key. */
function isSame(bytes: Uint8Array, start: number, key: Uint8Array): boolean {
  for (let n = 1; n < key.length; n += 1) if (bytes[start + n - 1] !== key[n]) return false;
  return true;
}
