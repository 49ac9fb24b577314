import { onAbort, type Timers } from "./abort.ts";

/** Settles like `work`, but rejects as soon as `signal` is aborted. The work then continues. */
export async function orAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  const aborted = Promise.withResolvers<never>();
  const release = onAbort(signal, () => aborted.reject(signal.reason));
  try {
    // A signal that is already aborted wins against finished work.
    return await Promise.race(signal.aborted ? [aborted.promise, work] : [work, aborted.promise]);
  } finally {
    release();
  }
}

/** Settles like `work`, or resolves to `"timeout"` after `timeoutMs`. The work then continues. */
export function orTimeout<T>(
  timers: Timers,
  timeoutMs: number,
  work: Promise<T>,
): Promise<T | "timeout"> {
  return new Promise((resolve, reject) => {
    const cancel = timers.setTimer(timeoutMs, () => resolve("timeout"));
    work.then(resolve, reject);
    work.then(cancel, cancel);
  });
}

/**
 * Returns a function that starts each `work` after all earlier ones have ended, even if they
 * failed.
 */
export function oneAtATime(): <T>(work: () => Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const done = last.then(work);
    last = done.catch(() => undefined);
    return done;
  };
}

/** Returns a function that runs at most `count` operations concurrently, in call order. */
export function createConcurrencyLimiter(count: number): <T>(work: () => Promise<T>) => Promise<T> {
  const waiting: (() => void)[] = [];
  let free = count;
  return async (work) => {
    if (free > 0) free -= 1;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await work();
    } finally {
      const next = waiting.shift();
      if (next === undefined) free += 1;
      else next();
    }
  };
}

/**
 * Starts `work`, unless work with this key is still running. In that case, returns the promise of
 * the running work.
 * @param running - The running work by key. An entry is removed when its work has ended.
 */
export function singleFlight<Key, T>(
  running: Map<Key, Promise<T>>,
  key: Key,
  work: () => Promise<T>,
): Promise<T> {
  const done = running.get(key) ?? work().finally(() => running.delete(key));
  running.set(key, done);
  return done;
}
