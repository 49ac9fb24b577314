import { type FSWatcher, watch } from "node:fs";
import type { AgentClock } from "../clock.ts";
import { LIVENESS_POLL_MS } from "./limits.ts";

/**
 * Minimum time between two reads of a task's output, so that one read handles many small writes.
 */
const LOG_COLLECT_INTERVAL_MS = 50;
/** Poll interval for a task's output while file system events are available. */
export const OUTPUT_POLL_MS = 60_000;

export interface OutputWatchOptions {
  readonly directory: string;
  readonly clock: AgentClock;
  /** Copies new output. Returns whether there is more. */
  readonly collect: () => Promise<boolean>;
}

/**
 * Copies a task's output into its log soon after it was written. File system events are enabled
 * only while there is nothing to copy, because a task that writes continuously would cause one
 * event per write. A slow poll finds output whose event was lost.
 */
export class OutputWatch {
  readonly #options: OutputWatchOptions;
  #watcher: FSWatcher | undefined;
  #cancelTimer: (() => void) | undefined;
  #closed = false;

  constructor(options: OutputWatchOptions) {
    this.#options = options;
    this.#scheduleCollect();
  }

  /** Copies the output after a short delay, so that several writes are handled together. */
  #scheduleCollect(): void {
    if (this.#closed) return;
    this.#stopListening();
    this.#cancelTimer?.();
    this.#cancelTimer = this.#options.clock.setTimer(
      LOG_COLLECT_INTERVAL_MS,
      () => void this.#collect(),
    );
  }

  close(): void {
    this.#closed = true;
    this.#cancelTimer?.();
    this.#stopListening();
  }

  async #collect(): Promise<void> {
    const more = await this.#attempt();
    if (this.#closed) return;
    if (more) {
      this.#scheduleCollect();
      return;
    }
    this.#listen();
    const pollMs = this.#listening() ? OUTPUT_POLL_MS : LIVENESS_POLL_MS;
    this.#cancelTimer = this.#options.clock.setTimer(pollMs, () => this.#scheduleCollect());
    // Check once more for output that was written before events were enabled again.
    if ((await this.#attempt()) && this.#listening()) this.#scheduleCollect();
  }

  // Tries to copy the output. A full disk must not fail the task: the output stays in its file
  // until space is available.
  #attempt(): Promise<boolean> {
    return this.#options.collect().catch(() => false);
  }

  #listen(): void {
    try {
      this.#watcher = watch(this.#options.directory, { persistent: false }, () =>
        this.#scheduleCollect(),
      );
      this.#watcher.on("error", () => this.#stopListening());
    } catch {
      // No file watcher is available; the slow poll is enough.
      this.#watcher = undefined;
    }
  }

  #listening(): boolean {
    return this.#watcher !== undefined && !this.#closed;
  }

  #stopListening(): void {
    this.#watcher?.close();
    this.#watcher = undefined;
  }
}
