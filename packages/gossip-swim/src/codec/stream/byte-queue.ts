import { CodecError } from "../../errors.ts";
import { copyOf } from "../bytes.ts";
import { ValueScanner } from "../msgpack/value-scanner.ts";

/** A parser for data that arrives in pieces. It yields when it needs more bytes. */
export type IncrementalParser<Result> = Generator<undefined, Result, undefined>;

/** Received bytes that are not read yet: `bytes` from `start` to `end`. */
export class ByteQueue {
  bytes: Uint8Array;
  start = 0;
  end: number;

  constructor(bytes: Uint8Array = new Uint8Array(0)) {
    this.bytes = bytes;
    this.end = bytes.length;
  }

  get length(): number {
    return this.end - this.start;
  }

  /** Copies the chunk. Each byte is copied only a few times in total, even with tiny chunks. */
  append(chunk: Uint8Array): void {
    if (chunk.length > this.bytes.length - this.end) {
      this.#ensureCapacity(this.length + chunk.length);
    }
    this.bytes.set(chunk, this.end);
    this.end += chunk.length;
  }

  #ensureCapacity(needed: number): void {
    const waiting = this.bytes.subarray(this.start, this.end);
    // Moves at most as many bytes as were read since the last move, so the total work stays linear.
    const isMoved = needed <= this.bytes.length && waiting.length <= this.start;
    if (!isMoved) this.bytes = new Uint8Array(waiting.length === 0 ? needed : 2 * needed);
    this.bytes.set(waiting);
    this.start = 0;
    this.end = waiting.length;
  }

  /**
   * Consumes the next msgpack value and returns its start offset. The value ends at the queue's new
   * `start`. Both offsets are valid until the next chunk.
   */
  *value(): IncrementalParser<number> {
    const scanner = new ValueScanner();
    let end = scanner.endOf(this.bytes, this.start, this.end);
    while (end < 0) {
      yield;
      end = scanner.endOf(this.bytes, this.start, this.end);
    }
    const { start } = this;
    this.start = end;
    return start;
  }

  /** Returns a copy of the next bytes. @throws CodecError `too-large`, before the bytes arrive */
  *raw(length: number, bytesMax: number): IncrementalParser<Uint8Array> {
    if (length > bytesMax) {
      throw new CodecError(
        "too-large",
        `the sender announces ${length} bytes; the limit is ${bytesMax}`,
      );
    }
    while (this.length < length) yield;
    this.start += length;
    return copyOf(this.bytes, this.start - length, this.start);
  }
}
