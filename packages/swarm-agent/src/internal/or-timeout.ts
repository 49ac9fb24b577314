import type { AgentClock } from "../clock.ts";
import { withResolvers } from "./with-resolvers.ts";

/** Resolves like `work`, or with `"timeout"` after `timeoutMs`. The work then continues. */
export async function orTimeout<T>(
  clock: AgentClock,
  timeoutMs: number,
  work: Promise<T>,
): Promise<T | "timeout"> {
  const { promise: expired, resolve } = withResolvers<"timeout">();
  const timer = clock.setTimer(timeoutMs, () => resolve("timeout"));
  try {
    return await Promise.race([work, expired]);
  } finally {
    timer.cancel();
  }
}
