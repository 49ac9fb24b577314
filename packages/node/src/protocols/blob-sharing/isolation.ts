import type { Clock } from "../../base/clock.ts";

/** Workers in a row that must be unreachable before this one counts as isolated. */
const UNREACHABLE_WORKERS_MAX = 3;

/** Time after which an isolated worker tries the others again. */
const ISOLATION_MS = 60_000;

/**
 * Notices that this worker cannot reach the others, as behind a firewall. It then reads from the
 * managers for a while, so that it does not wait for the same timeouts with each layer.
 */
export class Isolation {
  readonly #clock: Pick<Clock, "awake">;
  /** The ids of the workers that were unreachable since the last answer. */
  readonly #unreachable = new Set<string>();
  #endsAtMs = -Infinity;

  constructor(clock: Pick<Clock, "awake">) {
    this.#clock = clock;
  }

  get isActive(): boolean {
    return this.#clock.awake() < this.#endsAtMs;
  }

  recordAnswer(): void {
    this.#unreachable.clear();
  }

  recordUnreachable(nodeId: string): void {
    this.#unreachable.add(nodeId);
    if (this.#unreachable.size < UNREACHABLE_WORKERS_MAX) return;
    this.#unreachable.clear();
    this.#endsAtMs = this.#clock.awake() + ISOLATION_MS;
  }
}
