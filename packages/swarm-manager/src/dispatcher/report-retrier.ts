import { Backoff } from "@waggle/swarm-state/internal";
import type { Clock } from "../clock.ts";
import { type ControlErrorCode, isControlError } from "../errors.ts";
import { REPORT_RETRY_DELAY_MS_MAX, REPORT_RETRY_DELAY_MS_MIN } from "./limits.ts";

/** Retries reports to the leader, with exponential backoff. */
export class ReportRetrier {
  readonly #clock: Clock;
  /** Callbacks that cut short the pending backoff delays. */
  readonly #pauses = new Set<() => void>();
  #stopped = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Calls `send` until it succeeds. Returns false if `isStillNeeded` says no after a pause, or
   * after `stop`.
   * @throws the first error that has one of the `finalCodes`.
   */
  async untilSent(
    send: () => Promise<void>,
    finalCodes: readonly ControlErrorCode[],
    isStillNeeded: () => boolean = () => true,
  ): Promise<boolean> {
    const backoff = new Backoff(REPORT_RETRY_DELAY_MS_MIN, REPORT_RETRY_DELAY_MS_MAX);
    while (!this.#stopped) {
      try {
        await send();
        return true;
      } catch (error) {
        if (isControlError(error) && finalCodes.includes(error.code)) throw error;
      }
      await this.#pause(backoff.next());
      if (!isStillNeeded()) break;
    }
    return false;
  }

  stop(): void {
    this.#stopped = true;
    for (const end of this.#pauses) end();
  }

  #pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        this.#pauses.delete(end);
        cancel();
        resolve();
      };
      const cancel = this.#clock.setTimer(delayMs, end);
      this.#pauses.add(end);
    });
  }
}
