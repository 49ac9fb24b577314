import { setImmediate } from "node:timers/promises";
import { stateMachineContractError } from "./errors.ts";

const END = { done: true, value: undefined } as const;

/** The snapshot stream passed to one `restore` call. Tracks how the state machine consumes it. */
export class RestoreStream implements AsyncIterableIterator<Uint8Array> {
  /** Bytes that came from the source. */
  bytes = 0;
  readonly #source: AsyncIterator<Uint8Array>;
  #failure: { readonly error: unknown } | undefined;
  #deliveredBytes = 0;
  #pendingReads = 0;
  #isClosed = false;
  /** Set when `restore` has returned. */
  #drained: Promise<void> | undefined;

  constructor(chunks: AsyncIterable<Uint8Array>) {
    this.#source = chunks[Symbol.asyncIterator]();
  }

  /** Whether `restore` has left bytes unread. Known after `finish`. */
  get isPartial(): boolean {
    return this.#deliveredBytes < this.bytes;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async next(): Promise<IteratorResult<Uint8Array>> {
    if (this.#isClosed) return END;
    this.#pendingReads += 1;
    const chunk = this.#drained === undefined ? await this.#pull() : undefined;
    if (this.#drained !== undefined) {
      await this.#drained;
      // A late read never settles. Ending the stream would make the reader install partial state,
      // and nobody would handle an error.
      if (this.isPartial || this.#failure !== undefined) return new Promise(() => undefined);
    }
    this.#pendingReads -= 1;
    if (this.#failure !== undefined) throw this.#failure.error;
    if (chunk === undefined) return END;
    this.#deliveredBytes += chunk.byteLength;
    return { done: false, value: chunk };
  }

  /** Leaves the source open for `finish`. */
  return(): Promise<IteratorResult<Uint8Array>> {
    this.#isClosed = true;
    return Promise.resolve(END);
  }

  /**
   * Drains the stream, because the store verifies the checksum only at the end. Rethrows a read
   * error even if `restore` swallowed it.
   */
  async finish(): Promise<void> {
    this.#drained = this.#drain();
    await this.#drained;
    if (this.#failure !== undefined) throw this.#failure.error;
    // A stream needs an event-loop iteration to begin reading, or to close.
    if (this.isPartial) await setImmediate();
    this.assertIdle();
  }

  /** Throws if a `restore` that has returned waits for more bytes. */
  assertIdle(): void {
    if (this.#pendingReads === 0 || this.#isClosed || !this.isPartial) return;
    throw stateMachineContractError(
      `restore returned after ${this.#deliveredBytes} bytes, but is still reading. The snapshot and the log are unchanged. Await the reader, or close it`,
    );
  }

  async #drain(): Promise<void> {
    while ((await this.#pull()) !== undefined);
  }

  async #pull(): Promise<Uint8Array | undefined> {
    try {
      const next = await this.#source.next();
      if (next.done === true) return undefined;
      this.bytes += next.value.byteLength;
      return next.value;
    } catch (error) {
      this.#failure = { error };
      return undefined;
    }
  }
}
