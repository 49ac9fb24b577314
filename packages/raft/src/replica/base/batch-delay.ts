import type { ResolvedOptions } from "../../options.ts";
import { BATCH_DELAY_MS } from "../../limits.ts";

/** Dependencies of {@link BatchDelay}. */
export interface BatchDelayDependencies {
  readonly options: Pick<ResolvedOptions, "clock">;
  /** Called when the calls have waited long enough. */
  schedule(): void;
}

/**
 * Lets calls wait for the previous batch, as in Nagle's algorithm. A batch costs the same messages
 * and syncs for any number of calls, so a busy member needs less CPU with few large ones. A slow
 * batch delays the next one only briefly.
 */
export class BatchDelay {
  readonly #deps: BatchDelayDependencies;
  #isDue = false;
  #cancelTimer: (() => void) | undefined;

  constructor(deps: BatchDelayDependencies) {
    this.#deps = deps;
  }

  /** Whether the queued calls may be sent now. Call it only while calls are queued. */
  maySend(isBatchInFlight: boolean): boolean {
    if (isBatchInFlight && !this.#isDue) {
      this.#cancelTimer ??= this.#deps.options.clock.setTimer(BATCH_DELAY_MS, () => {
        this.#isDue = true;
        this.#deps.schedule();
      });
      return false;
    }
    this.reset();
    return true;
  }

  reset(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.#isDue = false;
  }
}
