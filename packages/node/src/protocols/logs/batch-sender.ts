import type { LogLine } from "@waggle/swarm-state";
import type { Connection } from "@waggle/transport";
import { type Clock, yieldToEventLoop } from "../../base/clock.ts";
import { LOG_BATCH_BYTES } from "../limits.ts";
import { encodeLogLines, batchedLineBytes } from "./messages.ts";

/**
 * Sends many lines in each frame. Lines that are read in the same event-loop iteration are sent
 * together. At most `framesInFlight` frames wait for their acknowledgement, so a slow client needs
 * little memory on both sides.
 */
export class BatchSender {
  readonly #connection: Connection;
  readonly #framesInFlight: number;
  readonly #clock: Clock;
  #lines: LogLine[] = [];
  #bytes = 0;
  #inFlight = 0;
  #acknowledged = Promise.withResolvers<undefined>();
  #sending: Promise<void> | undefined;

  constructor(connection: Connection, framesInFlight: number, clock: Clock) {
    this.#connection = connection;
    this.#clock = clock;
    this.#framesInFlight = framesInFlight;
    void this.#readAcknowledgements();
  }

  /** Returns a promise to wait for if the client is slower than the log. */
  send(line: LogLine): Promise<void> | undefined {
    this.#lines.push(line);
    this.#bytes += batchedLineBytes(line);
    if (this.#sending === undefined) {
      this.#sending = this.#sendAll();
      // Avoids an unhandled rejection. Callers that await the promise still get the error.
      this.#sending.catch(() => undefined);
    }
    return this.#bytes >= LOG_BATCH_BYTES ? this.#sending : undefined;
  }

  /** Resolves when the client has got all lines. */
  async flush(): Promise<void> {
    await this.#sending;
    // Wait for all acknowledgements. One that arrives after the close could reset the connection,
    // and the last lines would be lost.
    while (this.#inFlight > 0) await this.#acknowledged.promise;
  }

  async #sendAll(): Promise<void> {
    try {
      while (this.#lines.length > 0) {
        if (this.#bytes < LOG_BATCH_BYTES) await yieldToEventLoop(this.#clock);
        while (this.#inFlight >= this.#inFlightMax()) await this.#acknowledged.promise;
        const lines = this.#lines;
        this.#lines = [];
        this.#bytes = 0;
        this.#inFlight += 1;
        await this.#connection.send(encodeLogLines(lines));
      }
    } finally {
      this.#sending = undefined;
    }
  }

  /**
   * The current window size. While a frame is in flight, lines are batched into a full one, since
   * many small frames are expensive.
   */
  #inFlightMax(): number {
    return this.#bytes < LOG_BATCH_BYTES ? 1 : this.#framesInFlight;
  }

  /**
   * Counts acknowledgements until the connection closes. The connection's next `send` reports the
   * close.
   */
  async #readAcknowledgements(): Promise<void> {
    try {
      const frames = this.#connection.frames[Symbol.asyncIterator]();
      while ((await frames.next()).done !== true) this.#acknowledge(this.#inFlight - 1);
    } catch {
      // The connection is lost.
    }
    this.#acknowledge(0);
  }

  /** Sets the number of unacknowledged frames, and wakes the waiting sender. */
  #acknowledge(inFlight: number): void {
    this.#inFlight = inFlight;
    const { resolve } = this.#acknowledged;
    this.#acknowledged = Promise.withResolvers();
    resolve(undefined);
  }
}
