import type { Clock, RaftLogger } from "@waggle/raft";
import type { Settings } from "./options.ts";

/** How long a problem must last before it is logged, in milliseconds. */
const LOG_DELAY_MS = 2_000;
/** How often a lasting problem is logged again, in milliseconds. */
const LOG_REPEAT_MS = 30_000;

/** Logs what a member waits for: once a problem has lasted, when it changes, and now and then. */
export class ProblemLog {
  readonly #clock: Clock;
  readonly #name: string;
  readonly #logger: RaftLogger;
  #current: string | undefined;
  #sinceMs = 0;
  #logged: { readonly problem: string; readonly atMs: number } | undefined;

  constructor(clock: Clock, { name, logger }: Pick<Settings, "name" | "logger">) {
    this.#clock = clock;
    this.#name = name;
    this.#logger = logger;
  }

  /** Takes the current problem, or undefined if there is none. Call it periodically. */
  update(problem: string | undefined): void {
    const nowMs = this.#clock.now();
    if (this.#current === undefined) this.#sinceMs = nowMs;
    this.#current = problem;
    if (problem === undefined || nowMs < this.#sinceMs + LOG_DELAY_MS) return;
    const pauseMs = problem === this.#logged?.problem ? LOG_REPEAT_MS : LOG_DELAY_MS;
    if (nowMs < (this.#logged?.atMs ?? -Infinity) + pauseMs) return;
    this.#logged = { problem, atMs: nowMs };
    this.#logger.warn(`${this.#name} ${problem}`);
  }

  /** Ends the current problem. If it was logged, so is this message. */
  resolve(message: string): void {
    if (this.#logged !== undefined) this.#logger.info(`${this.#name} ${message}`);
    this.#current = undefined;
    this.#logged = undefined;
  }
}
