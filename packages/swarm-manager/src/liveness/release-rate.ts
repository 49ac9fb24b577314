import { FEW_HELD_SHARE_MAX, HOLD_MS, HOLD_MS_MAX } from "./limits.ts";

/** In a large overloaded swarm, the share of nodes whose tasks are replaced per interval. */
const OVERLOADED_RELEASE_SHARE = 0.02;

/** After the hold, time between the replacement of the tasks of one node and the next. */
const RELEASE_INTERVAL_MS = 10_000;
/** The interval is shorter if all held nodes would take longer than this. */
const RELEASE_ALL_MS = 300_000;
/**
 * While the swarm is overloaded, the tasks of one node are replaced in this time, however many
 * nodes are held.
 */
const OVERLOADED_RELEASE_INTERVAL_MS = 30_000;

interface ReleaseRate {
  /** The longest hold, if other nodes keep returning or the leader is busy. */
  readonly holdMsMax: number;
  /** The average time between the releases of two nodes. */
  readonly intervalMs: number;
  /** How many nodes may be released together after a pause. */
  readonly burst: number;
}

/** How fast the rate limiter releases `held` nodes in a swarm of `size` nodes. */
export function releaseRateOf(held: number, size: number, isOverloaded: boolean): ReleaseRate {
  const share = Math.max(1, Math.floor(size * OVERLOADED_RELEASE_SHARE));
  const slowestMs = OVERLOADED_RELEASE_INTERVAL_MS / share;
  const intervalMs = Math.ceil(
    isOverloaded ? slowestMs : Math.min(slowestMs, RELEASE_INTERVAL_MS, RELEASE_ALL_MS / held),
  );
  return held <= size * FEW_HELD_SHARE_MAX
    ? { holdMsMax: HOLD_MS, intervalMs, burst: share }
    : { holdMsMax: HOLD_MS_MAX, intervalMs, burst: 1 };
}
