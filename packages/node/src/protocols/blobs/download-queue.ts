import { createConcurrencyLimiter, onAbort, orAborted } from "@waggle/swarm-state/internal";
import type { Clock } from "../../base/clock.ts";
import { BLOB_CHUNK_BYTES, BLOB_DOWNLOADS_AT_ONCE } from "./limits.ts";

/** Time after which a download whose reader takes nothing gives its slot to the next. */
const READER_PAUSE_MS_MAX = 5_000;

/**
 * Runs a few downloads at a time, in the order of their first reads. More would only divide the
 * link, until each of them seems dead. Small blobs, such as manifests, have slots of their own.
 */
export class DownloadQueue {
  readonly #clock: Clock;
  readonly #small = createConcurrencyLimiter(BLOB_DOWNLOADS_AT_ONCE);
  readonly #large = createConcurrencyLimiter(BLOB_DOWNLOADS_AT_ONCE);
  /** The downloads of large blobs that have a slot. */
  active = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Yields the chunks of `start` once a slot is free. @throws the reason of `signal`. */
  async *run(
    size: number,
    start: () => AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array, void> {
    const started: PromiseWithResolvers<void> = Promise.withResolvers();
    const ended: PromiseWithResolvers<void> = Promise.withResolvers();
    const isLarge = size > BLOB_CHUNK_BYTES;
    void (isLarge ? this.#large : this.#small)(async () => {
      this.active += Number(isLarge);
      started.resolve();
      await ended.promise;
      this.active -= Number(isLarge);
    });
    // A reader that aborts need not end this generator.
    const release = onAbort(signal, ended.resolve);
    let cancelTimer: (() => void) | undefined;
    try {
      await orAborted(started.promise, signal);
      for await (const chunk of start()) {
        cancelTimer = this.#clock.setTimer(READER_PAUSE_MS_MAX, ended.resolve, { ref: false });
        yield chunk;
        cancelTimer();
      }
    } finally {
      cancelTimer?.();
      release();
      ended.resolve();
    }
  }
}
