import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import type { TransportError } from "../errors.ts";
import { HandshakeLimiter } from "./handshake-limiter.ts";
import {
  LOW_PRIORITY_HANDSHAKES_MAX,
  LOW_PRIORITY_HANDSHAKES_MIN,
  LOW_PRIORITY_PENDING_SHARE_MAX,
  LOW_PRIORITY_SLOT_MS_MIN,
  LOW_PRIORITY_SLOW_HANDSHAKE_MS,
  RETRY_AFTER_MS_MAX,
  UNREADY_WAIT_MS_PER_DIALER,
} from "./limits.ts";
import { busyError } from "./priority.ts";

/** The shortest time for which a dialer is turned away. */
const RETRY_AFTER_MS_MIN = 1_000;
/** The weight of the latest handshake in the mean duration. */
const LATEST_WEIGHT = 1 / 16;
/** A handshake keeps its slot for this multiple of the mean duration. */
const SLOT_MEANS = 4;
/** How often the waiting dialers are checked, and how many one check turns away. */
const CHECK_MS = 50;
const TURNED_AWAY_PER_CHECK_MAX = 64;

export interface LowPriorityGateOptions {
  readonly isReady: () => boolean;
  /** Returns the longest time for which a dialer waits. */
  readonly waitMs: () => number;
  readonly pendingHandshakesMax: number;
}

/**
 * Admits dialers of low priority as fast as their handshakes complete. A slot covers the dialer's
 * work too, so slow dialers are not sent more than they can answer. The others wait, because that
 * costs no CPU time, while each new dial costs a third of a handshake.
 */
export class LowPriorityGate {
  readonly #options: LowPriorityGateOptions;
  readonly #limiter: HandshakeLimiter;
  #slots = LOW_PRIORITY_HANDSHAKES_MIN;
  #meanHandshakeMs = 0;
  /** When the dialer that was last turned away returns, by `performance.now()`. */
  #lastReturnMs = 0;
  #checkTimer: NodeJS.Timeout | undefined;
  readonly #turnAway = (): TransportError => busyError(this.#nextRetryAfterMs());

  constructor(options: LowPriorityGateOptions) {
    const slotMs = (): number =>
      Math.max(LOW_PRIORITY_SLOT_MS_MIN, SLOT_MEANS * this.#meanHandshakeMs);
    this.#options = options;
    this.#limiter = new HandshakeLimiter(() => (options.isReady() ? this.#slots : 0), slotMs);
  }

  /**
   * Runs `handshake` when it is this socket's turn.
   * @throws TransportError `refused` with `retryAfterMs` if too many wait, or it waits too long.
   */
  async pass<T extends Pick<TLSSocket, "authorized">>(
    socket: Socket,
    handshake: () => Promise<T>,
  ): Promise<T> {
    const waitingMax = this.#options.pendingHandshakesMax * LOW_PRIORITY_PENDING_SHARE_MAX;
    const isFull = this.#limiter.waiting >= waitingMax;
    if (isFull && !this.#limiter.evictFor(socket.remoteAddress ?? "", this.#turnAway)) {
      throw this.#turnAway();
    }
    const slot = this.#limiter.acquire(socket);
    this.#scheduleCheck();
    const release = await slot;
    const startedMs = performance.now();
    const secured = await handshake().finally(release);
    // A stranger must not be able to make the slots few and long, and then hold them all.
    if (secured.authorized) this.#adapt(performance.now() - startedMs);
    return secured;
  }

  /** Handshakes that share a busy processor end together, so all of them would time out. */
  #adapt(tookMs: number): void {
    this.#meanHandshakeMs += (tookMs - this.#meanHandshakeMs) * LATEST_WEIGHT;
    this.#slots =
      tookMs > LOW_PRIORITY_SLOW_HANDSHAKE_MS
        ? Math.max(this.#slots - 1, LOW_PRIORITY_HANDSHAKES_MIN)
        : Math.min(this.#slots + 1, LOW_PRIORITY_HANDSHAKES_MAX);
  }

  #scheduleCheck(): void {
    if (this.#limiter.waiting === 0) return;
    this.#checkTimer ??= setTimeout(() => this.#check(), CHECK_MS).unref();
  }

  #check(): void {
    const { isReady, waitMs } = this.#options;
    // A listener that is not ready may stay so, and another one may serve these dialers.
    const unreadyMs = isReady() ? Infinity : this.#limiter.waiting * UNREADY_WAIT_MS_PER_DIALER;
    const longestMs = Math.min(waitMs(), unreadyMs);
    for (let count = 0; count < TURNED_AWAY_PER_CHECK_MAX; count += 1) {
      if (!this.#limiter.evictOverdue(longestMs, this.#turnAway)) break;
    }
    this.#limiter.admit();
    this.#checkTimer = undefined;
    this.#scheduleCheck();
  }

  /** Spaces the returns by the time between two completed handshakes. */
  #nextRetryAfterMs(): number {
    if (!this.#options.isReady()) return RETRY_AFTER_MS_MIN;
    const nowMs = performance.now();
    const nextMs = this.#lastReturnMs + this.#meanHandshakeMs / this.#slots;
    const afterMs = Math.min(Math.max(nextMs - nowMs, RETRY_AFTER_MS_MIN), RETRY_AFTER_MS_MAX);
    this.#lastReturnMs = nowMs + afterMs;
    return afterMs;
  }
}
