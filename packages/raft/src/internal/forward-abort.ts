/**
 * Aborts `controller` when `signal` is aborted, with the same reason. Returns a function that
 * removes the listener.
 *
 * Used instead of `AbortSignal.any`, which leaks memory in each call on Node 20.
 */
export function forwardAbort(signal: AbortSignal, controller: AbortController): () => void {
  const abort = (): void => controller.abort(signal.reason);
  if (signal.aborted) abort();
  else signal.addEventListener("abort", abort, { once: true });
  return () => signal.removeEventListener("abort", abort);
}
