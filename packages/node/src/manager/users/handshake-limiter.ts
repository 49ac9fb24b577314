import type { Clock } from "../../base/clock.ts";
import {
  AUTHENTICATION_TIMEOUT_MS,
  HANDSHAKES_PER_ADDRESS_MAX,
  HANDSHAKES_PER_SECOND_MAX,
  UNAUTHENTICATED_MAX,
  UNAUTHENTICATED_PER_ADDRESS_MAX,
} from "./limits.ts";

/** A connection that is not authenticated yet. */
export interface PendingConnection {
  /** Marks the connection as authenticated, which exempts it and its handshake from the limits. */
  authenticated(): void;
  closed(): void;
}

interface PendingEntry {
  readonly address: string;
  readonly drop: () => void;
}

/**
 * Limits the memory and processor time that clients get before they authenticate. Handshakes share
 * a thread with Raft.
 */
export class HandshakeLimiter {
  readonly #clock: Pick<Clock, "setTimer">;
  /** The oldest first. */
  readonly #waiting = new Set<PendingEntry>();
  /** The connections of the last second. */
  readonly #recent = new Set<PendingEntry>();

  constructor(clock: Pick<Clock, "setTimer">) {
    this.#clock = clock;
  }

  /**
   * Admits a connection, or returns `undefined` if it must be refused. `close` is called if it
   * later exceeds a limit.
   */
  admit(address: string, close: () => void): PendingConnection | undefined {
    const ofAddress = (all: Set<PendingEntry>) =>
      [...all].filter((each) => each.address === address);
    if (this.#recent.size >= HANDSHAKES_PER_SECOND_MAX) return undefined;
    if (ofAddress(this.#recent).length >= HANDSHAKES_PER_ADDRESS_MAX) return undefined;
    const own = ofAddress(this.#waiting);
    const [oldest] = this.#waiting;
    if (own.length >= UNAUTHENTICATED_PER_ADDRESS_MAX) own[0]?.drop();
    else if (this.#waiting.size >= UNAUTHENTICATED_MAX) oldest?.drop();
    const closed = (): void => {
      cancel();
      this.#waiting.delete(entry);
    };
    const drop = (): void => {
      closed();
      close();
    };
    const entry = { address, drop };
    const cancel = this.#clock.setTimer(AUTHENTICATION_TIMEOUT_MS, drop);
    this.#waiting.add(entry);
    this.#recent.add(entry);
    this.#clock.setTimer(1_000, () => this.#recent.delete(entry), { ref: false });
    return {
      closed,
      authenticated: () => {
        closed();
        this.#recent.delete(entry);
      },
    };
  }
}
