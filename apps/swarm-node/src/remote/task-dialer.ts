import type { Duplex } from "node:stream";
import { isClientError, type PortForward } from "@waggle/client";
import { systemClock } from "@waggle/client/internal";
import { createConcurrencyLimiter, sleep } from "@waggle/swarm-state/internal";

/**
 * Connections of `port-forward` that are on their way to the task at the same time. Others wait in
 * the order of their arrival, so a burst overloads neither the nodes nor the task's backlog.
 */
const FORWARD_OPENING_MAX = 8;

/** How long a connection waits for a replaced task, another manager, or a free connection slot. */
const FORWARD_WAIT_MS = 30_000;

/** Interval at which a waiting connection looks for the task. */
const FORWARD_RETRY_MS = 1_000;

export interface TaskDialerOptions {
  /** Finds the task that runs now, and opens a session with its port. */
  readonly open: () => Promise<PortForward>;
  /** Gets the error that makes a connection wait. */
  readonly onWaiting: (error: unknown) => void;
  readonly signal: AbortSignal;
}

/** Whether the user is unknown to the swarm, or may not reach the task. */
export function isDenied(error: unknown): boolean {
  return isClientError(error) && (error.status === 401 || error.status === 403);
}

/** Connects to a port of a service. When its task or the manager is gone, it finds another. */
export class TaskDialer {
  readonly #options: TaskDialerOptions;
  readonly #inTurn = createConcurrencyLimiter(FORWARD_OPENING_MAX);
  #session: Promise<PortForward>;
  #connectedAtMs = 0;
  #lastError: unknown;

  constructor(first: PortForward, options: TaskDialerOptions) {
    this.#options = options;
    this.#session = Promise.resolve(first);
  }

  /**
   * Waits for its turn, and tries while `isWanted`. Gives up when `FORWARD_WAIT_MS` have passed in
   * which no connection has reached the task.
   * @throws the last error.
   */
  connect(isWanted: () => boolean): Promise<Duplex> {
    const beganAtMs = systemClock.now();
    const isLate = (): boolean =>
      systemClock.now() > Math.max(beganAtMs, this.#connectedAtMs) + FORWARD_WAIT_MS;
    return this.#inTurn(() => {
      this.#options.signal.throwIfAborted();
      if (isLate()) throw this.#lastError;
      return this.#keepTrying(() => isWanted() && !isLate());
    });
  }

  async #keepTrying(mayRetry: () => boolean): Promise<Duplex> {
    const { open, onWaiting, signal } = this.#options;
    for (let attempt = 1; ; attempt += 1) {
      const session = this.#session;
      try {
        const stream = await (await session).connect();
        this.#connectedAtMs = systemClock.now();
        return stream;
      } catch (error) {
        this.#lastError = error;
        if (isDenied(error) || !mayRetry()) throw error;
        // The first failure may only show that the session is outdated.
        if (attempt === 2) onWaiting(error);
        if (attempt > 1) await sleep(systemClock, FORWARD_RETRY_MS, signal);
        signal.throwIfAborted();
        // A manager at its limit has a free slot again when a connection ends.
        if (isClientError(error) && error.status === 429) continue;
      }
      // Connections that wait at the same time share the new session.
      if (this.#session !== session) continue;
      session.then((outdated) => outdated.close()).catch(() => undefined);
      this.#session = open();
    }
  }
}
