import type { StoreClock } from "../options.ts";

/** A moment in the future that does not depend on the wall clock. */
export class Deadline {
  readonly cancel: () => void;
  /** Called when the timer fires. */
  onPassed: (() => void) | undefined;
  readonly #clock: StoreClock;
  readonly #atMs: number;
  #hasFired = false;

  constructor(clock: StoreClock, delayMs: number) {
    this.#clock = clock;
    this.#atMs = (clock.monotonicNow?.() ?? Infinity) + delayMs;
    this.cancel = clock.setTimer(delayMs, () => {
      this.#hasFired = true;
      this.onPassed?.();
    });
  }

  /** After a pause of the process, this is true even before the timer fires. */
  get hasPassed(): boolean {
    return this.#hasFired || (this.#clock.monotonicNow?.() ?? 0) >= this.#atMs;
  }
}
