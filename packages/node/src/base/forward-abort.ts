/**
 * Aborts `controller` when `signal` is aborted, with the same reason. Returns a function that
 * removes the listener.
 *
 * The node itself uses the function of `@waggle/swarm-state/internal`. This one is for commands
 * that load no other package.
 */
export function forwardAbort(
  signal: AbortSignal | undefined,
  controller: AbortController,
): () => void {
  const abort = (): void => controller.abort(signal?.reason);
  if (signal?.aborted === true) abort();
  else signal?.addEventListener("abort", abort, { once: true });
  return () => signal?.removeEventListener("abort", abort);
}
