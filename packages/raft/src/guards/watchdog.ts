import type { Clock } from "../clock.ts";
import type { RaftLogger } from "../logger.ts";
import { CALL_OVERDUE_MS, WATCHDOG_PERIOD_MS } from "./limits.ts";

/** Dependencies of a watchdog. */
export interface WatchdogDependencies {
  readonly clock: Clock;
  readonly logger: RaftLogger;
}

/** A timeout for a watched call. */
export interface Deadline {
  readonly timeoutMs: number;
  readonly onTimeout: (message: string) => void;
}

/**
 * Reports a call into the application that hangs. It watches one call at a time, and calls share a
 * timer to keep the overhead low. It counts timer periods, so that a process pause is not blamed on
 * a call.
 */
export class Watchdog {
  readonly #deps: WatchdogDependencies;
  readonly #deadline: Deadline | undefined;
  #call: string | undefined;
  #waitedMs = 0;
  #cancel: (() => void) | undefined;

  constructor(deps: WatchdogDependencies, deadline?: Deadline) {
    this.#deps = deps;
    this.#deadline = deadline;
  }

  begin(call: string): void {
    this.#call = call;
    this.#waitedMs = 0;
    this.#arm();
  }

  end(): void {
    this.#call = undefined;
  }

  /** Like {@link end}, and releases the timer. */
  stop(): void {
    this.end();
    this.#cancel?.();
    this.#cancel = undefined;
  }

  /** Watches a single call. */
  async watch<T>(call: string, work: Promise<T>): Promise<T> {
    this.begin(call);
    return work.finally(() => this.stop());
  }

  #arm(): void {
    this.#cancel ??= this.#deps.clock.setTimer(WATCHDOG_PERIOD_MS, () => this.#check());
  }

  #check(): void {
    this.#cancel = undefined;
    if (this.#call === undefined) return;
    const message = `${this.#call} has not ended after ${this.#waitedMs} ms`;
    if (this.#deadline !== undefined && this.#waitedMs >= this.#deadline.timeoutMs) {
      this.#deadline.onTimeout(message);
      return;
    }
    if (this.#waitedMs === CALL_OVERDUE_MS) {
      this.#deps.logger.error(`${message}; the node waits for it`);
    }
    this.#waitedMs += WATCHDOG_PERIOD_MS;
    this.#arm();
  }
}
