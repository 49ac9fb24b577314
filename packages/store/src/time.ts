import type { Clock } from "@waggle/raft";

/** Resolves after a delay, or as soon as the signal aborts. */
export function sleep(clock: Clock, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const wake = (): void => {
      cancel();
      signal?.removeEventListener("abort", wake);
      resolve();
    };
    const cancel = clock.setTimer(delayMs, wake);
    if (signal?.aborted === true) wake();
    else signal?.addEventListener("abort", wake);
  });
}

/** Resolves to the result of `work`, or to undefined after a timeout. */
export async function orTimeout<T>(
  clock: Clock,
  timeoutMs: number,
  work: Promise<T>,
): Promise<T | undefined> {
  const done = new AbortController();
  try {
    return await Promise.race([work, sleep(clock, timeoutMs, done.signal).then(() => undefined)]);
  } finally {
    done.abort();
  }
}
