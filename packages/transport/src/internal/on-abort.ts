/**
 * Calls `call` when `signal` is aborted, or immediately if it already is. Returns a function that
 * removes the listener.
 */
export function onAbort(signal: AbortSignal | undefined, call: () => void): () => void {
  if (signal?.aborted === true) call();
  else signal?.addEventListener("abort", call, { once: true });
  return () => signal?.removeEventListener("abort", call);
}
