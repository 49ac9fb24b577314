import { withResolvers } from "./with-resolvers.ts";

/** Resolves like `work`, but rejects as soon as `signal` is aborted. */
export async function orAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  // `work` may fail after the caller has stopped waiting.
  work.catch(() => undefined);
  signal.throwIfAborted();
  const aborted = withResolvers<never>();
  const onAbort = (): void => aborted.reject(signal.reason as Error);
  signal.addEventListener("abort", onAbort, { once: true });
  try {
    return await Promise.race([work, aborted.promise]);
  } finally {
    signal.removeEventListener("abort", onAbort);
  }
}
