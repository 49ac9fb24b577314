import type { TransportError } from "../errors.ts";
import { requireRoom } from "../internal/require-room.ts";
import { type PromiseWithResolvers, withResolvers } from "../internal/with-resolvers.ts";
import type { TransportLimits } from "../options.ts";
import { BATCH_BYTES_MAX } from "./limits.ts";

interface Entry {
  readonly frame: Uint8Array;
  readonly outcome: PromiseWithResolvers<void>;
}

/**
 * Frames that wait for encryption. A single writer processes them in batches and waits for the network in between. So a
 * record is never refused after its encryption; a gap in the record numbers would break the connection.
 */
export class Outbox {
  readonly #limits: TransportLimits;
  readonly #write: (frames: readonly Uint8Array[]) => Promise<void>;
  #entries: Entry[] = [];
  #bytes = 0;
  #writing: Promise<void> | undefined;
  #failure: TransportError | undefined;

  constructor(limits: TransportLimits, write: (frames: readonly Uint8Array[]) => Promise<void>) {
    this.#limits = limits;
    this.#write = write;
  }

  /** Resolves when the frame's record was passed to the inner connection. @throws TransportError `queue-full`. */
  async send(frame: Uint8Array): Promise<void> {
    requireRoom(this.#bytes, frame, this.#limits.outboundBytesMax);
    if (this.#failure !== undefined) throw this.#failure;
    const entry: Entry = { frame, outcome: withResolvers() };
    this.#entries.push(entry);
    this.#bytes += frame.length;
    this.#writing ??= this.#drain();
    await entry.outcome.promise;
  }

  /** Resolves when nothing is queued any more, whether sent or failed. */
  async flushed(): Promise<void> {
    await this.#writing;
  }

  /** Rejects waiting and future frames. */
  fail(error: TransportError): void {
    this.#failure ??= error;
    for (const entry of this.#entries.splice(0)) entry.outcome.reject(this.#failure);
    this.#bytes = 0;
  }

  async #drain(): Promise<void> {
    // Waits for further frames of this turn, which then share a record.
    await Promise.resolve();
    while (this.#entries.length > 0) {
      const batch = this.#takeBatch();
      try {
        await this.#write(batch.map(({ frame }) => frame));
        for (const entry of batch) entry.outcome.resolve();
      } catch (error) {
        for (const entry of batch) entry.outcome.reject(error);
      }
      if (this.#failure !== undefined) continue;
      for (const { frame } of batch) this.#bytes -= frame.length;
    }
    this.#writing = undefined;
  }

  #takeBatch(): Entry[] {
    const most = Math.min(BATCH_BYTES_MAX, this.#limits.frameBytesMax);
    let count = 0;
    let bytes = 0;
    for (const { frame } of this.#entries) {
      bytes += 4 + frame.length;
      if (count > 0 && bytes > most) break;
      count += 1;
    }
    return this.#entries.splice(0, count);
  }
}
