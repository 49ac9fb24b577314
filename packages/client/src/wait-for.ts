import { type Clock, sleep, systemClock } from "./clock.ts";

const POLL_MS = 250;

export interface WaitOptions {
  /** Default: no deadline. */
  readonly timeoutMs?: number;
  /** The polling interval. Default: 250. */
  readonly pollMs?: number;
  /** Ends a pause between two polls, and rejects with its reason. */
  readonly signal?: AbortSignal | undefined;
  readonly clock?: Clock | undefined;
}

type Poll<T> = () => Promise<T | undefined>;

/** Polls until there is a result. Resolves to `undefined` after the deadline. */
export function waitFor<T>(
  options: Omit<WaitOptions, "timeoutMs"> & { readonly timeoutMs?: never },
  poll: Poll<T>,
): Promise<T>;
export function waitFor<T>(options: WaitOptions, poll: Poll<T>): Promise<T | undefined>;
export async function waitFor<T>(
  { timeoutMs = Infinity, pollMs = POLL_MS, signal, clock = systemClock }: WaitOptions,
  poll: Poll<T>,
): Promise<T | undefined> {
  const deadlineMs = clock.now() + timeoutMs;
  for (;;) {
    const result = await poll();
    if (result !== undefined || clock.now() > deadlineMs) return result;
    await sleep(clock, pollMs, signal);
    signal?.throwIfAborted();
  }
}
