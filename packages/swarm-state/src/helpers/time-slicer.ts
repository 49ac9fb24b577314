/** The event-loop interface that {@link TimeSlicer} needs. */
export interface TimeSliceClock {
  /** Milliseconds since any moment. */
  now(): number;
  /** Calls `call` once, in the next event-loop iteration. Returns a cancel function. */
  nextTurn(call: () => void): () => void;
  /**
   * Resolves after all promises that can continue now. Default: only the first step of resumed work
   * is counted.
   */
  afterPromises?(): Promise<void>;
}

/**
 * Splits long-running work into time slices. All work that uses the same instance shares one
 * budget, so ten streams block the event loop no longer than one.
 */
export class TimeSlicer {
  readonly #clock: TimeSliceClock;
  readonly #sliceMs: number;
  readonly #piecesMax: number;
  readonly #waiting: (() => void)[] = [];
  /** `undefined` until the first piece of work in this event-loop iteration. */
  #endsAtMs: number | undefined;
  #pieces = 0;
  #cancel: (() => void) | undefined;
  #isStopped = false;

  /**
   * @param piecesMax - Pieces of work in one time slice. For work whose cost comes later, such as
   *   writes to sockets. Default: any number.
   */
  constructor(clock: TimeSliceClock, sliceMs: number, piecesMax?: number) {
    this.#piecesMax = piecesMax ?? Infinity;
    this.#clock = clock;
    this.#sliceMs = sliceMs;
  }

  /**
   * Call it before each small piece of work. Returns a promise to wait for if the time slice is
   * used up.
   */
  pause(): Promise<void> | undefined {
    if (this.#isStopped || (this.#waiting.length === 0 && this.#hasTime())) return undefined;
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  /** Resumes all waiting work; later calls do not wait. */
  stop(): void {
    this.#isStopped = true;
    this.#cancel?.();
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  #hasTime(): boolean {
    if (this.#endsAtMs !== undefined) {
      return ++this.#pieces <= this.#piecesMax && this.#clock.now() < this.#endsAtMs;
    }
    this.#pieces = 1;
    this.#endsAtMs = this.#clock.now() + this.#sliceMs;
    this.#cancel = this.#clock.nextTurn(() => void this.#resume());
    return true;
  }

  async #resume(): Promise<void> {
    this.#endsAtMs = undefined;
    while (this.#waiting.length > 0 && this.#hasTime()) {
      this.#waiting.shift()?.();
      // Lets the work continue before the time is checked again.
      await this.#clock.afterPromises?.();
    }
  }
}
