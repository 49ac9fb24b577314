import type { Scheduler } from "#simkit";

/** Resolves when all pending promises of the production code have settled that can settle now. */
function drained(): Promise<undefined> {
  return new Promise((resolve) => {
    setImmediate(resolve, undefined);
  });
}

/**
 * Runs promise-based code in virtual time: one event, then everything that follows from it without
 * a delay.
 */
export class VirtualTimeRunner {
  readonly #scheduler: Scheduler;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  /**
   * Advances virtual time up to `timeMs`, or until `done` returns true. Returns its last result.
   */
  async until(timeMs: number, done: () => boolean): Promise<boolean> {
    await drained();
    // A separate event marks the end, so that time stops there and not at the next event.
    const end = { isReached: false };
    const cancel = this.#scheduler.schedule(timeMs - this.#scheduler.now(), () => {
      end.isReached = true;
    });
    while (!done() && !end.isReached) {
      this.#scheduler.step();
      await drained();
    }
    cancel();
    return done();
  }
}
