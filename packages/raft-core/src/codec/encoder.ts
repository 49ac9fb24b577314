import type { Message } from "../messages.ts";
import { encodeMessageInto, encodedMessageSize } from "./encode-message.ts";
import { STANDARD, type WireFormat } from "./format.ts";
import { ENCODER_BLOCK_BYTES } from "./limits.ts";

/**
 * An encoder that packs small messages into shared buffers, because allocating a buffer takes
 * longer than filling it.
 */
export interface MessageEncoder {
  /**
   * Encodes a message as raftpb into bytes that are never written again. Small messages share a
   * block of `ENCODER_BLOCK_BYTES`, and each keeps the whole block in memory. Use one encoder for
   * messages that are released together, such as the queue to one peer.
   */
  encode(message: Message): Uint8Array;
}

/** Creates an encoder with its own block. */
export function createMessageEncoder(format: WireFormat = STANDARD): MessageEncoder {
  return new BlockEncoder(format);
}

class BlockEncoder implements MessageEncoder {
  readonly #format: WireFormat;
  #block = new Uint8Array(0);
  #used = 0;

  constructor(format: WireFormat) {
    this.#format = format;
  }

  encode(message: Message): Uint8Array {
    const size = encodedMessageSize(message, this.#format);
    // A larger message gets its own buffer, so at most half of a block stays unused.
    if (size > ENCODER_BLOCK_BYTES / 2) {
      const bytes = new Uint8Array(size);
      encodeMessageInto(message, bytes, 0, this.#format);
      return bytes;
    }
    if (size > this.#block.byteLength - this.#used) {
      this.#block = new Uint8Array(ENCODER_BLOCK_BYTES);
      this.#used = 0;
    }
    const start = this.#used;
    this.#used = encodeMessageInto(message, this.#block, start, this.#format);
    return this.#block.subarray(start, this.#used);
  }
}
