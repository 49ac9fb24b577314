/** The timers of a clock. `setTimer` returns a function that cancels the timer. */
export interface Timers {
  setTimer(delayMs: number, call: () => void): () => void;
}

/** Resolves after the delay, or as soon as `signal` is aborted. Never rejects. */
export function sleep(timers: Timers, delayMs: number, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted === true) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      cancel();
      signal?.removeEventListener("abort", end);
      resolve();
    };
    const cancel = timers.setTimer(delayMs, end);
    signal?.addEventListener("abort", end);
  });
}

/**
 * Aborts `controller` when `signal` is aborted, with the same reason. Returns a function that
 * removes the listener.
 */
export function forwardAbort(
  signal: AbortSignal | undefined,
  controller: AbortController,
): () => void {
  return onAbort(signal, () => controller.abort(signal?.reason));
}

/**
 * Calls `call` when `signal` is aborted, or immediately if it already is. Returns a function that
 * removes the listener.
 */
export function onAbort(signal: AbortSignal | undefined, call: () => void): () => void {
  if (signal?.aborted === true) call();
  else signal?.addEventListener("abort", call, { once: true });
  return () => signal?.removeEventListener("abort", call);
}

/**
 * Runs `work` with a controller that is aborted together with `parent`, and when `work` has ended.
 */
export async function withScope<T>(
  parent: AbortSignal,
  work: (scope: AbortController) => Promise<T>,
): Promise<T> {
  const scope = new AbortController();
  const release = forwardAbort(parent, scope);
  try {
    return await work(scope);
  } finally {
    release();
    scope.abort();
  }
}

/** Runs `work` with a signal that is aborted after `delayMs`, or together with `parent`. */
export async function withDeadline<T>(
  timers: Timers,
  delayMs: number,
  work: (signal: AbortSignal) => Promise<T>,
  parent?: AbortSignal,
): Promise<T> {
  const controller = new AbortController();
  const cancel = timers.setTimer(delayMs, () => controller.abort());
  const unlink = forwardAbort(parent, controller);
  try {
    return await work(controller.signal);
  } finally {
    cancel();
    unlink();
  }
}
