import type { Duplex } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { isClientError, type PortForward } from "@waggle/client";

/** How long a connection to `port-forward` waits for a replaced task, or for another manager. */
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
  #session: Promise<PortForward>;

  constructor(first: PortForward, options: TaskDialerOptions) {
    this.#options = options;
    this.#session = Promise.resolve(first);
  }

  /** Tries for `FORWARD_WAIT_MS`, while `isWanted`. @throws the last error. */
  async connect(isWanted: () => boolean): Promise<Duplex> {
    const { open, onWaiting, signal } = this.#options;
    const deadlineMs = performance.now() + FORWARD_WAIT_MS;
    for (let attempt = 1; ; attempt += 1) {
      const session = this.#session;
      try {
        return await (await session).connect();
      } catch (error) {
        const isBusy = isClientError(error) && error.status === 429;
        if (isBusy || isDenied(error) || !isWanted() || performance.now() > deadlineMs) throw error;
        // The first failure only shows that the session is outdated.
        if (attempt === 2) onWaiting(error);
        if (attempt > 1) await sleep(FORWARD_RETRY_MS, undefined, { signal });
        signal.throwIfAborted();
      }
      // Connections that wait at the same time share the new session.
      if (this.#session !== session) continue;
      session.then((outdated) => outdated.close()).catch(() => undefined);
      this.#session = open();
    }
  }
}
