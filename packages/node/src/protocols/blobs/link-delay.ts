import type { Clock } from "../../base/clock.ts";

/** The dials that count: the latest ones, for a minute. */
const SAMPLES_MAX = 8;
const SAMPLE_KEEP_MS = 60_000;

/** A timeout lasts as long as this many dials. A full link loses packets, which TCP sends late. */
const DIALS_PER_TIMEOUT = 6;

/** The transport ends a silent connection after this time anyway. */
const TIMEOUT_MS_MAX = 15_000;

/**
 * Measures how long this node's successful dials for blobs take, and extends timeouts while full
 * links delay every packet. Dead nodes give no samples, so they extend nothing.
 */
export class LinkDelay {
  readonly #clock: Pick<Clock, "awake">;
  #samples: { readonly ms: number; readonly atMs: number }[] = [];

  constructor(clock: Pick<Clock, "awake">) {
    this.#clock = clock;
  }

  async measure<T>(dial: Promise<T>): Promise<T> {
    const startMs = this.#clock.awake();
    const connection = await dial;
    const atMs = this.#clock.awake();
    this.#samples = [...this.#samples, { ms: atMs - startMs, atMs }].slice(-SAMPLES_MAX);
    return connection;
  }

  /** The timeout to use now instead of `usualMs`. */
  extend(usualMs: number): number {
    const sinceMs = this.#clock.awake() - SAMPLE_KEEP_MS;
    const times = this.#samples.filter(({ atMs }) => atMs > sinceMs).map(({ ms }) => ms);
    // The slowest does not count: one node may have paused.
    const [, slowMs = 0] = times.sort((a, b) => b - a);
    return Math.max(usualMs, Math.min(Math.round(DIALS_PER_TIMEOUT * slowMs), TIMEOUT_MS_MAX));
  }
}
