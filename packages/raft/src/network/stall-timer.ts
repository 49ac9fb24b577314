import type { Clock } from "../clock.ts";
import { SNAPSHOT_PROGRESS_BYTES, SNAPSHOT_STALL_MS } from "../limits.ts";

/**
 * Supervises a snapshot transfer. Calls `onStall` once if there is too little progress for too
 * long.
 */
export class StallTimer {
  readonly #clock: Clock;
  readonly #onStall: () => void;
  #cancel: () => void;
  #bytes = 0;

  constructor(clock: Clock, onStall: () => void) {
    this.#clock = clock;
    this.#onStall = onStall;
    this.#cancel = clock.setTimer(SNAPSHOT_STALL_MS, onStall);
  }

  /** Records transferred bytes. */
  progressed(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes >= SNAPSHOT_PROGRESS_BYTES) this.restart();
  }

  /** Starts a new interval after a completed step. */
  restart(): void {
    this.#bytes = 0;
    this.#cancel();
    this.#cancel = this.#clock.setTimer(SNAPSHOT_STALL_MS, this.#onStall);
  }

  end(): void {
    this.#cancel();
  }
}
