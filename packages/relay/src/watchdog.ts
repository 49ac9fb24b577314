import { FROZEN_AFTER_CHECKS, LIVENESS_CHECK_MS } from "./limits.ts";

/** Another process of the relay. */
export interface WatchedProcess {
  /** Resolves when its event loop has responded. */
  readonly ping: () => Promise<unknown>;
  /** Called at most once. */
  readonly onFrozen: () => void;
}

/**
 * Detects that a process is stopped or in an endless loop. Returns a function that ends the checks.
 *
 * It counts checks instead of time, and only those that are on time. A late check means that this
 * process could not run either, because the host was paused or is overloaded.
 */
export function watchProcess({ ping, onFrozen }: WatchedProcess): () => void {
  let isWaiting = false;
  let missed = 0;
  let lastMs = performance.now();
  const timer = setInterval(() => {
    const isOnTime = performance.now() - lastMs < LIVENESS_CHECK_MS * 1.25;
    lastMs = performance.now();
    if (!isWaiting) {
      isWaiting = true;
      missed = 0;
      void ping().then(() => (isWaiting = false));
    } else if (isOnTime && ++missed === FROZEN_AFTER_CHECKS) {
      clearInterval(timer);
      onFrozen();
    }
  }, LIVENESS_CHECK_MS).unref();
  return () => clearInterval(timer);
}
