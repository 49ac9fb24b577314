import { setTimeout as sleep } from "node:timers/promises";

const POLL_MS = 250;

export interface WaitOptions {
  readonly timeoutMs: number;
  /** The polling interval. Default: 250. */
  readonly pollMs?: number;
  readonly signal?: AbortSignal;
}

/** Polls until there is a result. Resolves to `undefined` after the deadline. */
export async function waitFor<T>(
  { timeoutMs, pollMs = POLL_MS, signal }: WaitOptions,
  poll: () => Promise<T | undefined>,
): Promise<T | undefined> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const result = await poll();
    if (result !== undefined || performance.now() > deadlineMs) return result;
    await sleep(pollMs, undefined, { signal });
  }
}
