import { backoffMs, sleep } from "@waggle/swarm-state/internal";
import { messageOf } from "../../base/errors.ts";
import { BUCKET_BACKOFF, BUCKET_PROGRESS_BYTES } from "./limits.ts";
import type { BucketContext } from "./request.ts";

/** An attempt uses up at most this much patience, because the clock may have jumped during it. */
const ATTEMPT_COST_MS_MAX = 240_000;

/** Spaces the attempts of one request or download, and ends them when they make no progress. */
export class Patience {
  readonly #context: BucketContext;
  readonly #limitMsFor: (error: unknown) => number;
  #failures = 0;
  #waitedMs = 0;
  #newBytes = 0;
  #activeAtMs: number;

  /** @param limitMsFor - Returns for how long this error is worth waiting out. */
  constructor(context: BucketContext, limitMsFor: (error: unknown) => number) {
    this.#context = context;
    this.#limitMsFor = limitMsFor;
    this.#activeAtMs = context.clock.now();
  }

  /** Reports bytes that no earlier attempt has delivered. */
  advance(bytes: number): void {
    this.#failures = 0;
    this.#newBytes += bytes;
    if (this.#newBytes < BUCKET_PROGRESS_BYTES) return;
    this.#newBytes = 0;
    this.#waitedMs = 0;
    this.#activeAtMs = this.#context.clock.now();
  }

  /** Waits until the next attempt is due. Throws the error if there is none. */
  async waitOrThrow(error: unknown): Promise<void> {
    const { clock, signal, onRetry } = this.#context;
    this.#waitedMs += Math.min(Math.max(clock.now() - this.#activeAtMs, 0), ATTEMPT_COST_MS_MAX);
    const leftMs = this.#limitMsFor(error) - this.#waitedMs;
    if (leftMs <= 0) throw error;
    const left = leftMs < 60_000 ? "a moment" : `up to ${Math.round(leftMs / 60_000)} min`;
    onRetry?.(`waiting ${left} for the bucket: ${messageOf(error)}`);
    const delayMs = backoffMs(this.#failures++, BUCKET_BACKOFF);
    await sleep(clock, delayMs, signal);
    signal.throwIfAborted();
    this.#waitedMs += delayMs;
    this.#activeAtMs = clock.now();
  }
}
