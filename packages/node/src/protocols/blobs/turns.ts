import {
  createConcurrencyLimiter,
  forwardAbort,
  orTimeout,
  sleep,
} from "@waggle/swarm-state/internal";
import { type Clock, withUnrefTimers } from "../../base/clock.ts";
import { BLOB_READERS_AT_ONCE } from "./limits.ts";

/** Time after which a stream gives way to the next, once its present chunk is sent. */
const TURN_MS = 500;

/** Time without a sent frame, after which streams lose their turns in the middle of a chunk. */
const STALL_MS = 5_000;

interface Turn {
  readonly startMs: number;
  readonly over: AbortController;
}

/**
 * Makes a node's streams take turns, so that they leave Raft and the sessions their share of the
 * link. All streams advance. Readers that stall lose their turns only when nothing is sent at all:
 * until then the link may be the cause, and more streams would slow each of them further.
 */
export class Turns {
  readonly #clock: Clock;
  readonly #keepaliveMs: number;
  readonly #limit = createConcurrencyLimiter(BLOB_READERS_AT_ONCE);
  #sentAtMs = -Infinity;

  constructor(clock: Clock, keepaliveMs: number) {
    this.#clock = clock;
    this.#keepaliveMs = keepaliveMs;
  }

  /** Call it whenever the link has taken bytes of a blob. */
  readonly recordProgress = (): void => {
    this.#sentAtMs = this.#clock.awake();
  };

  /** Passes the chunks on. While the stream waits, it yields empty chunks as keepalives. */
  async *take(
    chunks: AsyncIterable<Uint8Array>,
    ended: AbortSignal,
  ): AsyncGenerator<Uint8Array, void> {
    let turn = yield* this.#awaitTurn(ended);
    for await (const chunk of chunks) {
      yield chunk;
      if (this.#clock.awake() - turn.startMs < TURN_MS) continue;
      turn.over.abort();
      turn = yield* this.#awaitTurn(ended);
    }
    turn.over.abort();
  }

  async *#awaitTurn(ended: AbortSignal): AsyncGenerator<Uint8Array, Turn> {
    const clock = this.#clock;
    const timers = withUnrefTimers(clock);
    const started = Promise.withResolvers<Turn>();
    void this.#limit(async () => {
      const over = new AbortController();
      const release = forwardAbort(ended, over);
      started.resolve({ startMs: clock.awake(), over });
      do await sleep(timers, STALL_MS, over.signal);
      while (!over.signal.aborted && clock.awake() - this.#sentAtMs < STALL_MS);
      release();
    });
    for (;;) {
      const turn = await orTimeout(timers, this.#keepaliveMs, started.promise);
      if (turn !== "timeout") return turn;
      yield new Uint8Array();
    }
  }
}
