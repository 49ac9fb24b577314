import { INLINE_GZIP_BYTES_MAX } from "../../limits.ts";

/** The budget of one process for compression. Beyond it, responses are sent as they are. */
export class Compressors {
  readonly #openMax: () => number;
  #open = 0;
  #inlineBytes = 0;

  constructor(openMax: () => number) {
    this.#openMax = openMax;
  }

  /** Whether another response may be compressed. If so, call {@link release} after it. */
  take(): boolean {
    if (this.#open >= this.#openMax()) return false;
    this.#open++;
    return true;
  }

  release(): void {
    this.#open--;
  }

  /** Whether this turn of the event loop has time left to compress the bytes itself. */
  takeInline(bytes: number): boolean {
    if (this.#inlineBytes + bytes > INLINE_GZIP_BYTES_MAX) return false;
    if (this.#inlineBytes === 0) setImmediate(() => (this.#inlineBytes = 0));
    this.#inlineBytes += bytes;
    return true;
  }
}
