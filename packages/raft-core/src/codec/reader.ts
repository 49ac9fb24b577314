import { CodecError } from "./errors.ts";
import { GROUP_DEPTH_MAX } from "./limits.ts";
import { PRESENT_EMPTY } from "./write.ts";

const WIRE_VARINT = 0;
const WIRE_FIXED64 = 1;
const WIRE_BLOCK = 2;
const WIRE_GROUP_START = 3;
const WIRE_GROUP_END = 4;
const WIRE_FIXED32 = 5;
const VARINT_BYTES_MAX = 10;
/** The first nine bytes of a varint hold 63 bits, so the tenth holds one. */
const TENTH_BYTE_MAX = 1;
const CONTINUATION_BIT = 0x80;
const LARGE_SHIFT = 28;
const FIELD_NUMBER_MAX = 2 ** 29 - 1;

/**
 * Reads protobuf from start to end. To read a nested message, read up to its end and then call
 * `close`, which throws when a field crossed that end. A field that crosses the end of `bytes`
 * throws immediately.
 */
export class WireReader {
  readonly bytes: Uint8Array;
  /** Offset of the next byte to read. */
  at = 0;
  /**
   * Cached `bytes.buffer`, which is slow to get. Filled on first use: a small array has no buffer
   * before it is asked for.
   */
  #buffer: ArrayBufferLike | undefined = undefined;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  /**
   * Reads a number of up to 64 bits; above 2^53 - 1 it is not exact. Use it for tags and skipped
   * fields.
   */
  varint(): number {
    const { bytes } = this;
    let at = this.at;
    let byte = bytes[at++];
    if (byte === undefined) throw truncated(this.bytes);
    if (byte < CONTINUATION_BIT) {
      this.at = at;
      return byte;
    }
    let value = byte & 0x7f;
    for (let shift = 7; shift < LARGE_SHIFT; shift += 7) {
      byte = bytes[at++];
      if (byte === undefined) throw truncated(this.bytes);
      value |= (byte & 0x7f) << shift;
      if (byte < CONTINUATION_BIT) {
        this.at = at;
        return value;
      }
    }
    return this.#largeVarint(value, at);
  }

  #largeVarint(low: number, start: number): number {
    const { bytes } = this;
    let at = start;
    let value = low;
    let scale = 2 ** LARGE_SHIFT;
    for (; at < this.at + VARINT_BYTES_MAX; scale *= CONTINUATION_BIT) {
      const byte = bytes[at++];
      if (byte === undefined) throw truncated(this.bytes);
      value += (byte & 0x7f) * scale;
      if (byte >= CONTINUATION_BIT) continue;
      if (at === this.at + VARINT_BYTES_MAX && byte > TENTH_BYTE_MAX) break;
      this.at = at;
      return value;
    }
    throw new CodecError("unsafe-integer", "a number of more than 64 bits");
  }

  uint(): number {
    const first = this.bytes[this.at];
    if (first !== undefined && first < CONTINUATION_BIT) {
      this.at += 1;
      return first;
    }
    const value = this.varint();
    if (value > Number.MAX_SAFE_INTEGER) throw unsafe(value);
    return value;
  }

  bool(): boolean {
    return this.varint() !== 0;
  }

  /** Reads the length of a nested message or bytes field; returns the offset of its end. */
  block(): number {
    const length = this.varint();
    const end = this.at + length;
    if (end > this.bytes.byteLength) throw truncated(this.bytes);
    return end;
  }

  /** Ends a nested message. @throws CodecError `truncated` when reading did not stop at its end. */
  close(end: number): void {
    if (this.at !== end) {
      throw new CodecError(
        "truncated",
        `a field goes beyond its message: to byte ${this.at}, not ${end}`,
      );
    }
  }

  /** Reads a bytes field as a view, without a copy. */
  data(): Uint8Array {
    const end = this.block();
    const start = this.at;
    this.at = end;
    if (start === end) return PRESENT_EMPTY;
    // `subarray` is slower here: on a Buffer it creates another Buffer.
    this.#buffer ??= this.bytes.buffer;
    return new Uint8Array(this.#buffer, this.bytes.byteOffset + start, end - start);
  }

  /**
   * Skips an unknown field, which has a number greater than `known`. A smaller number here means a
   * wrong wire type.
   */
  skip(tag: number, known: number): void {
    const number = Math.floor(tag / 8);
    if (number === 0 || number > FIELD_NUMBER_MAX) {
      throw new CodecError("wire-type", `field number ${number}`);
    }
    if (number <= known) {
      throw new CodecError("wire-type", `field ${number} has wire type ${tag % 8}`);
    }
    this.#skipValue(tag, 0);
  }

  #skipValue(tag: number, depth: number): void {
    switch (tag % 8) {
      case WIRE_VARINT:
        this.varint();
        return;
      case WIRE_FIXED64:
        this.#skipBytes(8);
        return;
      case WIRE_BLOCK:
        this.at = this.block();
        return;
      case WIRE_GROUP_START:
        this.#skipGroup(tag - WIRE_GROUP_START + WIRE_GROUP_END, depth + 1);
        return;
      case WIRE_FIXED32:
        this.#skipBytes(4);
        return;
      default:
        throw new CodecError("wire-type", `wire type ${tag % 8}`);
    }
  }

  #skipGroup(endTag: number, depth: number): void {
    if (depth > GROUP_DEPTH_MAX) {
      throw new CodecError("limit", `groups more than ${GROUP_DEPTH_MAX} deep`);
    }
    for (let tag = this.varint(); tag !== endTag; tag = this.varint()) {
      const number = Math.floor(tag / 8);
      if (number === 0 || number > FIELD_NUMBER_MAX) {
        throw new CodecError("wire-type", `field number ${number}`);
      }
      this.#skipValue(tag, depth);
    }
  }

  #skipBytes(count: number): void {
    if (count > this.bytes.byteLength - this.at) throw truncated(this.bytes);
    this.at += count;
  }
}

/**
 * Checks that a list can take one more element.
 * @throws CodecError `limit` when the list is full.
 */
export function checkListLimit(list: readonly unknown[], countMax: number): void {
  if (list.length >= countMax) throw new CodecError("limit", `more than ${countMax} elements`);
}

function truncated({ byteLength }: Uint8Array): CodecError {
  return new CodecError("truncated", `all ${byteLength} bytes end inside a field`);
}

function unsafe(value: number): CodecError {
  return new CodecError("unsafe-integer", `a number beyond the safe integers: about ${value}`);
}
