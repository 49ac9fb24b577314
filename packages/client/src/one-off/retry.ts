import { type Clock, sleep } from "../clock.ts";
import { mayPass } from "../errors.ts";
import { OUTAGE_MS_MAX, POLL_MS } from "./limits.ts";

/** Repeats a call during an election, or while the manager is gone. */
export async function outlastOutage<T>(
  clock: Clock,
  signal: AbortSignal,
  call: () => Promise<T>,
): Promise<T> {
  const startMs = clock.now();
  for (;;) {
    try {
      return await call();
    } catch (error) {
      signal.throwIfAborted();
      if (!mayPass(error) || clock.now() - startMs > OUTAGE_MS_MAX) throw error;
    }
    await sleep(clock, POLL_MS, signal);
  }
}
