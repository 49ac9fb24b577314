import { type Clock, sleep, systemClock } from "./clock.ts";
import { type ClientError, isClientError } from "./errors.ts";

/** Which errors count as an outage, and how long a caller waits for its end. */
export interface OutageRetryPolicy {
  readonly isOutage: (error: ClientError) => boolean;
  /** Counts from the first failure. */
  readonly outageMsMax: number;
  readonly retryMs: number;
}

export interface OutageOptions {
  readonly signal: AbortSignal;
  /** Default: the system's clock. */
  readonly clock?: Clock;
  /** Gets the first error of an outage. */
  readonly onOutage?: (error: ClientError) => void;
}

/**
 * Retries a call during an election, or while the manager is unavailable. Throws the last error
 * when it gives up.
 */
export async function retryDuringOutage<T>(
  { isOutage, outageMsMax, retryMs }: OutageRetryPolicy,
  { signal, clock = systemClock, onOutage }: OutageOptions,
  call: () => Promise<T>,
): Promise<T> {
  let deadlineMs: number | undefined;
  for (;;) {
    try {
      return await call();
    } catch (error) {
      if (signal.aborted || !isClientError(error) || !isOutage(error)) throw error;
      if (deadlineMs === undefined) {
        deadlineMs = clock.now() + outageMsMax;
        onOutage?.(error);
      }
      if (clock.now() > deadlineMs) throw error;
    }
    await sleep(clock, retryMs, signal);
  }
}
