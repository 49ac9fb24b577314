import type { SwimDriver } from "@waggle/gossip-swim/driver";
import type { Address } from "@waggle/transport";
import { type Clock, sleep } from "../../base/clock.ts";
import { messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";

/** How often this node checks whether it has lost contact to all others. */
const REJOIN_INTERVAL_MS = 2_000;

export interface KeepJoinedOptions {
  readonly logger: Pick<Logger, "debug">;
  readonly clock: Pick<Clock, "setTimer">;
  readonly signal: AbortSignal;
}

/**
 * Joins the seeds again whenever no other node is alive: after a start of this node or the others, or a network
 * partition. Ends when `signal` is aborted.
 */
export async function keepJoined(
  driver: SwimDriver,
  seeds: () => readonly Address[],
  { logger, clock, signal }: KeepJoinedOptions,
): Promise<void> {
  let companion: string | undefined;
  const isAlone = (): boolean => {
    // Saves a pass through all members.
    if (companion !== undefined && driver.member(companion)?.state === "alive") return false;
    const members = driver.members();
    companion = members.find(({ name, state }) => name !== driver.name && state === "alive")?.name;
    return companion === undefined;
  };
  while (!signal.aborted) {
    try {
      const known = isAlone() ? seeds() : [];
      if (known.length > 0) await driver.join(known, { signal });
    } catch (error) {
      logger.debug("gossip: no other node reached yet", { error: messageOf(error) });
    }
    await sleep(clock, REJOIN_INTERVAL_MS, { signal }).catch(() => undefined);
  }
}
