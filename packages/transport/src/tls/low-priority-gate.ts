import type { Socket } from "node:net";
import type { TransportError } from "../errors.ts";
import { HandshakeLimiter } from "./handshake-limiter.ts";
import {
  LOW_PRIORITY_HANDSHAKES_MAX,
  LOW_PRIORITY_SLOT_MS_MAX,
  LOW_PRIORITY_WAITING_MAX,
  RETRY_AFTER_MS_MAX,
} from "./limits.ts";
import { busyError } from "./priority.ts";

/** The shortest time for which a dialer is turned away. */
export const RETRY_AFTER_MS_MIN = 1_000;
/** The weight of the latest handshake in the mean duration. */
const LATEST_WEIGHT = 1 / 16;

/**
 * Admits dialers of low priority as fast as their handshakes complete, and gives the others a time
 * to return. A slot covers the dialer's work too, so slow dialers are not sent more than they can
 * answer.
 */
export class LowPriorityGate {
  readonly #limiter = new HandshakeLimiter(LOW_PRIORITY_HANDSHAKES_MAX, LOW_PRIORITY_SLOT_MS_MAX);
  #meanHandshakeMs = 0;
  /** When the dialer that was last turned away returns, by `performance.now()`. */
  #lastReturnMs = 0;

  /**
   * Runs `handshake` when it is this socket's turn.
   * @throws TransportError `refused` with `retryAfterMs` if too many wait.
   */
  async pass<T>(socket: Socket, handshake: () => Promise<T>): Promise<T> {
    const turnAway = (): TransportError => busyError(this.#nextRetryAfterMs());
    const isFull = this.#limiter.waiting >= LOW_PRIORITY_WAITING_MAX;
    if (isFull && !this.#limiter.evictFor(socket.remoteAddress ?? "", turnAway)) throw turnAway();
    const release = await this.#limiter.acquire(socket);
    const startedMs = performance.now();
    const result = await handshake().finally(release);
    const tookMs = Math.min(performance.now() - startedMs, LOW_PRIORITY_SLOT_MS_MAX);
    this.#meanHandshakeMs += (tookMs - this.#meanHandshakeMs) * LATEST_WEIGHT;
    return result;
  }

  /** Spaces the returns by the time between two completed handshakes. */
  #nextRetryAfterMs(): number {
    const nowMs = performance.now();
    const nextMs = this.#lastReturnMs + this.#meanHandshakeMs / LOW_PRIORITY_HANDSHAKES_MAX;
    const afterMs = Math.min(Math.max(nextMs - nowMs, RETRY_AFTER_MS_MIN), RETRY_AFTER_MS_MAX);
    this.#lastReturnMs = nowMs + afterMs;
    return afterMs;
  }
}
