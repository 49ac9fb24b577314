import {
  BLOCKING_MS_MAX,
  BLOCKING_SAMPLES,
  BLOCKING_STALL_MS,
  BLOCKING_PAUSE_MS,
  BLOCKING_PAUSE_MS_MAX,
} from "../../limits.ts";

/**
 * The disk I/O mode. `blocking`: synchronously, which is fastest for a fast disk but blocks the
 * process. `background`: in the thread pool, which adds about 0.1 ms and never blocks the event
 * loop. `auto`: chooses by measured latency.
 */
export type DiskCalls = "auto" | "blocking" | "background";

/** Chooses between synchronous and background calls for one kind of operation, by its latency. */
export class IoModeSelector {
  readonly #mode: DiskCalls;
  #blocking: boolean;
  /**
   * Fastest background call since the last decision. Slower ones may have waited for our own event
   * loop.
   */
  #fastestMs = Infinity;
  #samples = 0;
  #notBeforeMs = 0;
  #pauseMs = BLOCKING_PAUSE_MS;

  constructor(mode: DiskCalls) {
    this.#mode = mode;
    this.#blocking = mode === "blocking";
  }

  get blocking(): boolean {
    return this.#blocking;
  }

  /** Records the duration of a call that ended at `nowMs`. */
  record(tookMs: number, nowMs: number): void {
    if (this.#mode !== "auto") return;
    if (this.#blocking) this.#watch(tookMs, nowMs);
    else this.#sample(tookMs, nowMs);
  }

  // After one stall, uses background calls for some time; longer after each further stall.
  #watch(tookMs: number, nowMs: number): void {
    if (tookMs < BLOCKING_STALL_MS) return;
    this.#blocking = false;
    this.#fastestMs = Infinity;
    this.#samples = 0;
    const calmMs = nowMs - this.#notBeforeMs;
    const pauseMs = calmMs > BLOCKING_PAUSE_MS_MAX ? BLOCKING_PAUSE_MS : this.#pauseMs;
    this.#notBeforeMs = nowMs + pauseMs;
    this.#pauseMs = Math.min(2 * pauseMs, BLOCKING_PAUSE_MS_MAX);
  }

  #sample(tookMs: number, nowMs: number): void {
    this.#samples += 1;
    this.#fastestMs = Math.min(this.#fastestMs, tookMs);
    if (this.#samples < BLOCKING_SAMPLES || nowMs < this.#notBeforeMs) return;
    this.#blocking = this.#fastestMs < BLOCKING_MS_MAX;
    this.#fastestMs = Infinity;
    this.#samples = 0;
  }
}
