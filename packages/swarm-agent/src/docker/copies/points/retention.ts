// The retention policy for recovery points.
import { POINT_NAMES_MAX, POINT_STEP_MS_MIN } from "../limits.ts";
import type { CopySummary } from "../manifest.ts";

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

/** Of the points that are older than `afterMs`, a copy store keeps one for each `everyMs`. */
const SPACINGS = [
  { afterMs: 10 * MINUTE_MS, everyMs: MINUTE_MS },
  { afterMs: 2 * HOUR_MS, everyMs: HOUR_MS },
  { afterMs: 2 * DAY_MS, everyMs: DAY_MS },
  { afterMs: 60 * DAY_MS, everyMs: 7 * DAY_MS },
];

type Point = Pick<CopySummary, "atMs" | "storeMs" | "name">;

/**
 * The time of the next copy by the store's own clock, by which points age. That clock never goes
 * back, and takes no large step. So neither a wrong clock nor a long outage expires all points
 * simultaneously.
 */
export function nextStoreMs(last: Point | undefined, atMs: number, keepMs: number): number {
  if (last?.atMs === undefined) return atMs;
  const stepMs = Math.min(atMs - last.atMs, Math.max(keepMs / 4, POINT_STEP_MS_MIN));
  return (last.storeMs ?? last.atMs) + Math.max(stepMs, 0);
}

/**
 * Selects the recovery points before `latest` to retain, covering at least `keepMs`. All lists are
 * newest first. A period is pruned only when all of it is old enough, so that its deltas are merged
 * once rather than after every copy.
 */
export function keptPoints<T extends Point>(
  latest: Point,
  points: readonly T[],
  keepMs: number,
): T[] {
  const nowMs = timeOf(latest);
  const named = points.filter(({ name }) => name !== undefined).slice(0, POINT_NAMES_MAX);
  const thinned = points.filter((point, at) => {
    const earlier = points[at + 1];
    if (earlier === undefined || named.includes(point)) return true;
    return !SPACINGS.some(({ afterMs, everyMs }) => {
      const period = Math.floor(timeOf(point) / everyMs);
      const isOldEnough = (period + 1) * everyMs <= nowMs - afterMs;
      return isOldEnough && Math.floor(timeOf(earlier) / everyMs) === period;
    });
  });
  const firstTooOld = thinned.findIndex((point) => nowMs - timeOf(point) >= keepMs);
  return firstTooOld === -1 ? thinned : thinned.slice(0, firstTooOld + 1);
}

function timeOf({ storeMs, atMs = 0 }: Point): number {
  return storeMs ?? atMs;
}
