import { existsSync } from "node:fs";
import type { AgentClock } from "../../clock.ts";
import { EXIT_POLL_MS, EXIT_POLL_PROCESSES } from "../limits.ts";

/** Notices the end of processes that are not children of this one, where no event tells of it. */
export class ExitPoll {
  readonly #clock: AgentClock;
  readonly #watched = new Set<{ readonly pid: number; readonly onExit: () => void }>();
  #timer: (() => void) | undefined;

  constructor(clock: AgentClock) {
    this.#clock = clock;
  }

  /** Calls `onExit` at most once. Returns a function that ends the watch. */
  watch(pid: number, onExit: () => void): () => void {
    const entry = { pid, onExit };
    this.#watched.add(entry);
    this.#schedule();
    return () => void this.#watched.delete(entry);
  }

  #schedule(): void {
    if (this.#timer !== undefined || this.#watched.size === 0) return;
    const delayMs = EXIT_POLL_MS * Math.ceil(this.#watched.size / EXIT_POLL_PROCESSES);
    this.#timer = this.#clock.setTimer(delayMs, () => {
      this.#timer = undefined;
      for (const entry of this.#watched) {
        if (existsSync(`/proc/${entry.pid}`)) continue;
        this.#watched.delete(entry);
        entry.onExit();
      }
      this.#schedule();
    });
  }
}
