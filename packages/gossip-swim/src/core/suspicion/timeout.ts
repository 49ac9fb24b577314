import type { SwimConfig } from "../../config.ts";

/** Limits of one suspicion. */
export interface SuspicionBounds {
  readonly minMs: number;
  readonly maxMs: number;
  /** Number of confirmations that reduce the time to the minimum. */
  readonly confirmationsMax: number;
}

/**
 * Returns how long a suspect has to refute in a cluster of this size (Lifeguard's dynamic suspicion
 * timeout).
 */
export function suspicionBounds(
  members: number,
  config: Pick<
    SwimConfig,
    | "suspicionMultiplier"
    | "suspicionScaleMin"
    | "suspicionFactorMax"
    | "suspicionConfirmations"
    | "probeIntervalMs"
  >,
): SuspicionBounds {
  const { suspicionMultiplier, suspicionScaleMin, suspicionConfirmations } = config;
  const scale = Math.max(suspicionScaleMin, Math.log10(Math.max(1, members)));
  // Three decimals, as in memberlist.
  const minMs = (suspicionMultiplier * Math.trunc(scale * 1000) * config.probeIntervalMs) / 1000;
  // There are too few other members to confirm, so waiting for them is useless.
  const confirmationsMax = members - 2 < suspicionConfirmations ? 0 : suspicionConfirmations;
  const maxMs = confirmationsMax === 0 ? minMs : config.suspicionFactorMax * minMs;
  return { minMs, maxMs, confirmationsMax };
}

/**
 * Total time to refute after a number of confirmations. It falls with their logarithm from maximum
 * to minimum.
 */
export function suspicionTimeoutMs(bounds: SuspicionBounds, confirmations: number): number {
  const { minMs, maxMs, confirmationsMax } = bounds;
  if (confirmationsMax < 1) return minMs;
  const share = Math.log(confirmations + 1) / Math.log(confirmationsMax + 1);
  return Math.max(minMs, Math.floor(maxMs - share * (maxMs - minMs)));
}
