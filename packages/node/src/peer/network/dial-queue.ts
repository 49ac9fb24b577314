import { createConcurrencyLimiter } from "@waggle/swarm-state/internal";
import type { Connection } from "@waggle/transport";
import type { Clock } from "../../base/clock.ts";
import { NodeError } from "../../base/errors.ts";
import { CONCURRENT_DIALS_MAX, DIAL_WAIT_MS } from "../limits.ts";

/**
 * Makes a burst of dials to one node take turns. Handshakes that start together share the processor
 * and end together, so on a busy machine all of them would miss their deadline, at every attempt.
 */
export class DialQueue {
  readonly #clock: Clock;
  readonly #byNode = new Map<
    string,
    { readonly inTurn: ReturnType<typeof createConcurrencyLimiter>; dials: number }
  >();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Calls `dial` when few others to this node are in progress.
   * @throws NodeError `unavailable` if its turn does not come within `DIAL_WAIT_MS`.
   */
  async run(
    nodeId: string,
    dial: () => Promise<Connection>,
    signal: AbortSignal,
  ): Promise<Connection> {
    const queue = this.#byNode.get(nodeId) ?? {
      inTurn: createConcurrencyLimiter(CONCURRENT_DIALS_MAX),
      dials: 0,
    };
    this.#byNode.set(nodeId, queue);
    queue.dials += 1;
    const deadlineMs = this.#clock.awake() + DIAL_WAIT_MS;
    try {
      // Each dial has its own timeout, so the queue always moves.
      return await queue.inTurn(() => {
        signal.throwIfAborted();
        if (this.#clock.awake() < deadlineMs) return dial();
        const message = `waited ${DIAL_WAIT_MS / 1_000} s behind other connections to it`;
        throw new NodeError("unavailable", message);
      });
    } finally {
      queue.dials -= 1;
      if (queue.dials === 0) this.#byNode.delete(nodeId);
    }
  }
}
