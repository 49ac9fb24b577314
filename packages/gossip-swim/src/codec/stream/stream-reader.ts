import { CodecError } from "../../errors.ts";
import type { StreamMessage } from "../wire-messages.ts";
import { ByteQueue, type Incremental } from "./byte-queue.ts";
import { readMessage } from "./read-message.ts";

/** Assembles the single message of a stream. A message of more than `bytesMax` bytes, compressed or not, is `too-large`. */
export class StreamReader {
  readonly #bytesMax: number;
  readonly #queue = new ByteQueue();
  readonly #dropped = { entries: 0 };
  readonly #reading: Incremental<StreamMessage>;
  #bytes = 0;
  #isOver = false;

  constructor({ bytesMax }: { readonly bytesMax: number }) {
    this.#bytesMax = bytesMax;
    this.#reading = readMessage(this.#queue, bytesMax, this.#dropped);
  }

  /** Number of invalid members in a push/pull so far. They are skipped. */
  get dropped(): number {
    return this.#dropped.entries;
  }

  /**
   * Accepts the next decrypted bytes; keeps no reference to them. Returns the message once it is complete. Later bytes
   * are ignored.
   * @throws CodecError if the message is invalid
   */
  push(chunk: Uint8Array): StreamMessage | undefined {
    if (this.#isOver) return undefined;
    this.#isOver = true;
    this.#queue.append(chunk);
    this.#bytes += chunk.length;
    const { done, value } = this.#reading.next();
    const bytes = done === true ? this.#bytes - this.#queue.length : this.#bytes;
    if (bytes > this.#bytesMax)
      throw new CodecError("too-large", `the message exceeds ${this.#bytesMax} bytes`);
    this.#isOver = done === true;
    return value;
  }
}
