import type { AgentClock } from "../../clock.ts";
import { orTimeout } from "../../internal/or-timeout.ts";
import { SLOW_START_MS } from "../limits.ts";

/**
 * Limits how many containers start at the same time. Their network setup spins on one lock of the kernel, so more starts
 * at once take longer in total. A slow start, such as one that waits for a volume, no longer counts.
 */
export class StartQueue {
  readonly #clock: AgentClock;
  readonly #waiting: (() => void)[] = [];
  #free: number;

  constructor(clock: AgentClock, startsMax: number) {
    this.#clock = clock;
    this.#free = startsMax;
  }

  /** Calls `start` in the order of the requests, and settles like it. */
  async run<T>(start: () => Promise<T>): Promise<T> {
    if (this.#free > 0) this.#free -= 1;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    const started = start();
    await orTimeout(this.#clock, SLOW_START_MS, started).catch(() => undefined);
    const next = this.#waiting.shift();
    if (next === undefined) this.#free += 1;
    else next();
    return started;
  }
}
