import { FEW_HELD_SHARE_MAX, HOLD_MS, HOLD_MS_MAX } from "./limits.ts";

/** In a large swarm, at least this share of the nodes is released in each `HOLD_MS`. */
const RELEASE_SHARE_MIN = 0.02;

/** After the hold, time between the replacement of the tasks of one node and the next. */
const RELEASE_INTERVAL_MS = 10_000;
/** The interval is shorter if all held nodes would take longer than this. */
const RELEASE_ALL_MS = 300_000;

interface ReleaseRate {
  /** The longest hold, if other nodes keep returning or the leader is busy. */
  readonly holdMsMax: number;
  /** The average time between the releases of two nodes. */
  readonly intervalMs: number;
  /** How many nodes may be released together after a pause. */
  readonly burst: number;
}

/** How fast the rate limiter releases `held` nodes in a swarm of `size` nodes. */
export function releaseRateOf(held: number, size: number): ReleaseRate {
  const share = Math.max(1, Math.floor(size * RELEASE_SHARE_MIN));
  const intervalMs = Math.ceil(
    Math.min(HOLD_MS / share, RELEASE_INTERVAL_MS, RELEASE_ALL_MS / held),
  );
  return held <= size * FEW_HELD_SHARE_MAX
    ? { holdMsMax: HOLD_MS, intervalMs, burst: share }
    : { holdMsMax: HOLD_MS_MAX, intervalMs, burst: 1 };
}
