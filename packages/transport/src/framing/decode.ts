import { TransportError } from "../errors.ts";
import { FRAME_HEADER_BYTES, FrameKind } from "./encode.ts";

/** A frame from a byte stream. The payload may be a view of the received chunk. */
export interface Frame {
  readonly kind: FrameKind;
  readonly payload: Uint8Array;
}

/** Limits of a {@link FrameDecoder}, in bytes of payload. */
export interface FrameDecoderLimits {
  /** For frames of kind `data`; 0 while none are allowed. */
  readonly frameBytesMax: number;
  /** For all other kinds. */
  readonly controlBytesMax: number;
}

/** Splits a byte stream into frames, independent of the chunk boundaries. */
export interface FrameDecoder {
  /**
   * Accepts the next bytes and returns the frames that they complete. Never throws; once
   * {@link FrameDecoder.error} is set, it returns nothing. An incomplete frame uses at most about
   * twice the memory of its received bytes, or as much as the frame before it.
   */
  decode(chunk: Uint8Array): readonly Frame[];
  /** Set if the stream is invalid: `frame-too-large` or `protocol`. */
  readonly error: TransportError | undefined;
  /** Whether the stream is between two frames, so that no frame is incomplete if it ends here. */
  readonly atBoundary: boolean;
  /** Changes the limit for later frames. */
  setFrameBytesMax(frameBytesMax: number): void;
}

/**
 * The buffer of an incomplete frame grows from this size with the received bytes, so that an
 * announced length alone uses no memory.
 */
const PARTIAL_BYTES_MIN = 1024;

/** Creates a decoder for one byte stream. */
export function createFrameDecoder(limits: FrameDecoderLimits): FrameDecoder {
  return new PushDecoder(limits);
}

class PushDecoder implements FrameDecoder {
  error: TransportError | undefined;
  #frameBytesMax: number;
  readonly #controlBytesMax: number;
  /** Bytes of the incomplete frame, including its header. */
  #partial = new Uint8Array(PARTIAL_BYTES_MIN);
  #partialBytes = 0;
  /**
   * Size of the previous frame. Large frames come in runs, and growing a buffer for each would cost
   * more than encrypting it.
   */
  #previousBytes = 0;

  constructor(limits: FrameDecoderLimits) {
    this.#frameBytesMax = limits.frameBytesMax;
    this.#controlBytesMax = limits.controlBytesMax;
  }

  get atBoundary(): boolean {
    return this.#partialBytes === 0;
  }

  setFrameBytesMax(frameBytesMax: number): void {
    this.#frameBytesMax = frameBytesMax;
  }

  decode(chunk: Uint8Array): readonly Frame[] {
    const frames: Frame[] = [];
    let at = 0;
    while (at < chunk.length && this.error === undefined) {
      at =
        this.#partialBytes > 0 ? this.#continue(chunk, at, frames) : this.#begin(chunk, at, frames);
    }
    return frames;
  }

  /**
   * Reads a frame that starts at `at`, without a copy if it is complete. Returns the next offset.
   */
  #begin(chunk: Uint8Array, at: number, frames: Frame[]): number {
    if (chunk.length - at >= FRAME_HEADER_BYTES) {
      const length = this.#readHeader(chunk, at);
      if (length === undefined) return chunk.length;
      const end = at + FRAME_HEADER_BYTES + length;
      if (end <= chunk.length) {
        frames.push({
          kind: kindAt(chunk, at),
          payload: chunk.subarray(at + FRAME_HEADER_BYTES, end),
        });
        this.#previousBytes = end - at;
        return end;
      }
    }
    return this.#continue(chunk, at, frames);
  }

  /** Continues the incomplete frame. Returns the next offset. */
  #continue(chunk: Uint8Array, at: number, frames: Frame[]): number {
    if (this.#partialBytes < FRAME_HEADER_BYTES) {
      const taken = Math.min(FRAME_HEADER_BYTES - this.#partialBytes, chunk.length - at);
      this.#keep(chunk.subarray(at, at + taken), FRAME_HEADER_BYTES);
      at += taken;
      if (this.#partialBytes < FRAME_HEADER_BYTES) return at;
    }
    const length = this.#readHeader(this.#partial, 0);
    if (length === undefined) return chunk.length;
    const frameBytes = FRAME_HEADER_BYTES + length;
    const taken = Math.min(frameBytes - this.#partialBytes, chunk.length - at);
    this.#keep(chunk.subarray(at, at + taken), frameBytes);
    if (this.#partialBytes === frameBytes) frames.push(this.#takeFrame());
    return at + taken;
  }

  /**
   * Returns the completed frame. A buffer that has grown is exactly the frame's size, and is handed
   * over with it.
   */
  #takeFrame(): Frame {
    let bytes = this.#partial;
    if (bytes.length > PARTIAL_BYTES_MIN) this.#partial = new Uint8Array(PARTIAL_BYTES_MIN);
    else bytes = bytes.slice(0, this.#partialBytes);
    this.#previousBytes = bytes.length;
    this.#partialBytes = 0;
    return { kind: kindAt(bytes, 0), payload: bytes.subarray(FRAME_HEADER_BYTES) };
  }

  #keep(bytes: Uint8Array, frameBytes: number): void {
    const needed = this.#partialBytes + bytes.length;
    if (needed > this.#partial.length) {
      const allowed = Math.max(needed * 2, this.#previousBytes);
      const larger = new Uint8Array(Math.min(allowed, frameBytes));
      larger.set(this.#partial.subarray(0, this.#partialBytes));
      this.#partial = larger;
    }
    this.#partial.set(bytes, this.#partialBytes);
    this.#partialBytes = needed;
  }

  /** Returns the length of the payload, or undefined after setting `error`. */
  #readHeader(bytes: Uint8Array, at: number): number | undefined {
    const kind = bytes[at] ?? 0;
    if (kind > FrameKind.goodbye) {
      this.error = new TransportError("protocol", `the peer sent a frame of unknown kind ${kind}`);
      return undefined;
    }
    const view = new DataView(bytes.buffer, bytes.byteOffset + at, FRAME_HEADER_BYTES);
    const length = view.getUint32(1);
    const limit = kind === FrameKind.data ? this.#frameBytesMax : this.#controlBytesMax;
    if (length > limit) {
      this.error = new TransportError(
        kind === FrameKind.data && limit > 0 ? "frame-too-large" : "protocol",
        `the peer announced a frame of ${length} bytes; the limit is ${limit}`,
        { limit, actual: length },
      );
      return undefined;
    }
    return length;
  }
}

function kindAt(bytes: Uint8Array, at: number): FrameKind {
  return bytes[at] as FrameKind;
}
