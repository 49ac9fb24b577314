import type { SwimDriver } from "@waggle/gossip-swim/driver";
import type { Address } from "@waggle/transport";
import { type Clock } from "../../base/clock.ts";
import { messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";

/** How often this node checks whether it has lost contact to all others. */
const REJOIN_INTERVAL_MS = 2_000;

export interface KeepJoinedOptions {
  readonly logger: Pick<Logger, "debug">;
  readonly clock: Pick<Clock, "setTimer">;
}

/**
 * Joins the seeds again whenever no other node is alive: after a start of this node or the others, or a network
 * partition. Returns a stop function.
 */
export function keepJoined(
  driver: SwimDriver,
  seeds: () => readonly Address[],
  { logger, clock }: KeepJoinedOptions,
): () => void {
  const stopped = new AbortController();
  const isAlone = (): boolean =>
    !driver.members().some(({ name, state }) => name !== driver.name && state === "alive");
  let cancelTimer = (): void => undefined;
  // A join can take longer than the interval, so the next one starts after it.
  const look = async (): Promise<void> => {
    try {
      const known = isAlone() ? seeds() : [];
      if (known.length > 0) await driver.join(known, { signal: stopped.signal });
    } catch (error) {
      logger.debug("gossip: no other node reached yet", { error: messageOf(error) });
    }
    if (!stopped.signal.aborted) {
      cancelTimer = clock.setTimer(REJOIN_INTERVAL_MS, () => void look());
    }
  };
  void look();
  return () => {
    cancelTimer();
    stopped.abort();
  };
}
