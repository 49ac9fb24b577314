import { CodecError } from "../../errors.ts";
import { copyOf } from "../bytes.ts";
import { decodeText } from "../text.ts";
import { ValueScanner } from "./value-scanner.ts";

/**
 * A msgpack value. Text is bytes too, because Go writes both alike. Nil and unsupported types are
 * undefined.
 */
export type Value =
  | undefined
  | boolean
  | number
  | Uint8Array
  | readonly Value[]
  | ReadonlyMap<string, Value>;

/** Maximum nesting depth. Serf's messages have at most five levels. */
const DEPTH_MAX = 8;

/**
 * Reads the value at `start`. For rare messages with nested structs; frequent ones have specialised
 * readers.
 * @throws CodecError `truncated`, `malformed`
 */
export function readValue(
  bytes: Uint8Array,
  start: number,
): { readonly value: Value; readonly end: number } {
  const end = new ValueScanner().endOf(bytes, start, bytes.length);
  if (end < 0) throw new CodecError("truncated", "the value is incomplete");
  return { value: new ValueReader(bytes, start).read(0), end };
}

/** Reads a value that is known to be complete. */
class ValueReader {
  readonly #bytes: Uint8Array;
  #at: number;

  constructor(bytes: Uint8Array, start: number) {
    this.#bytes = bytes;
    this.#at = start;
  }

  read(depth: number): Value {
    if (depth > DEPTH_MAX) throw new CodecError("malformed", "the value is nested too deeply");
    const start = this.#at;
    const head = this.#uint(1);
    if (head < 0x80) return head;
    if (head < 0x90) return this.#map(head & 0xf, depth);
    if (head < 0xa0) return this.#list(head & 0xf, depth);
    if (head < 0xc0) return this.#content(head & 0x1f);
    if (head === 0xc2 || head === 0xc3) return head === 0xc3;
    if (head >= 0xc4 && head <= 0xc6) return this.#content(this.#uint(1 << (head - 0xc4)));
    if (head === 0xca || head === 0xcb) return this.#float(head === 0xca ? 4 : 8);
    if (head >= 0xcc && head <= 0xcf) return this.#uint(1 << (head - 0xcc));
    if (head >= 0xd0 && head <= 0xd3) return this.#int(1 << (head - 0xd0));
    if (head >= 0xd9 && head <= 0xdb) return this.#content(this.#uint(1 << (head - 0xd9)));
    if (head === 0xdc || head === 0xdd) return this.#list(this.#uint(2 << (head - 0xdc)), depth);
    if (head === 0xde || head === 0xdf) return this.#map(this.#uint(2 << (head - 0xde)), depth);
    this.#at = new ValueScanner().endOf(this.#bytes, start, this.#bytes.length);
    return undefined;
  }

  /** Big-endian. Above 53 bits, the result is inexact and not a safe integer. */
  #uint(width: number): number {
    let value = 0;
    for (let n = 0; n < width; n += 1) value = value * 256 + (this.#bytes[this.#at++] ?? 0);
    return value;
  }

  #int(width: number): number {
    const value = this.#uint(width);
    return value < 2 ** (8 * width - 1) ? value : value - 2 ** (8 * width);
  }

  #float(width: 4 | 8): number {
    const view = new DataView(this.#bytes.buffer, this.#bytes.byteOffset + this.#at, width);
    this.#at += width;
    return width === 4 ? view.getFloat32(0) : view.getFloat64(0);
  }

  #content(length: number): Uint8Array {
    this.#at += length;
    return copyOf(this.#bytes, this.#at - length, this.#at);
  }

  #list(length: number, depth: number): readonly Value[] {
    const values: Value[] = [];
    for (let n = 0; n < length; n += 1) values.push(this.read(depth + 1));
    return values;
  }

  #map(length: number, depth: number): ReadonlyMap<string, Value> {
    const values = new Map<string, Value>();
    for (let n = 0; n < length; n += 1) {
      const key = this.read(depth + 1);
      const value = this.read(depth + 1);
      if (key instanceof Uint8Array) values.set(decodeText(key, 0, key.length), value);
    }
    return values;
  }
}
