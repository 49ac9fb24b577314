import { expect, test } from "vitest";
import { keptPoints, nextStoreMs } from "../../../src/docker/copies/points/retention.ts";

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];

interface Point {
  atMs: number;
  storeMs: number;
  name?: string | undefined;
}

/** The points of a store after copies at these times, latest first. */
function afterCopies(times: number[], keepMs: number, names: Record<number, string> = {}) {
  let points: Point[] = [];
  let thinnings = 0;
  for (const atMs of times) {
    const latest = { atMs, storeMs: nextStoreMs(points[0], atMs, keepMs), name: names[atMs] };
    const kept = keptPoints(latest, points, keepMs);
    if (kept.length < points.length) thinnings++;
    points = [latest, ...kept];
  }
  return { points, thinnings };
}

const every = (stepMs: number, untilMs: number) =>
  Array.from({ length: untilMs / stepMs + 1 }, (_, at) => at * stepMs);

test("points get sparser with age, and reach back as far as asked", () => {
  const nowMs = 9 * DAY + 5 * HOUR;
  const { points, thinnings } = afterCopies(every(5 * MINUTE, nowMs), 7 * DAY);
  const gapAt = (ageMs: number) => {
    const at = points.findIndex(({ atMs }) => nowMs - atMs >= ageMs);
    return points[at - 1]!.atMs - points[at]!.atMs;
  };
  expect([HOUR, DAY, 5 * DAY].map(gapAt)).toEqual([5 * MINUTE, HOUR, DAY]);
  expect(nowMs - points.at(-1)!.atMs).toBe(7 * DAY + 5 * HOUR);
  expect(points.length).toBeLessThan(100);
  // Each thinning rewrites a delta.
  expect(thinnings).toBeLessThanOrEqual(nowMs / HOUR);
});

test("a point with a name is not thinned out, but it expires", () => {
  const names = { [25 * MINUTE]: "before-revision-2" };
  const hasName = (untilMs: number) =>
    afterCopies(every(5 * MINUTE, untilMs), 3 * DAY, names).points.some(({ name }) => name);
  expect([hasName(3 * DAY), hasName(5 * DAY)]).toEqual([true, false]);
});

test.each([
  ["jumps ahead by a year", 365 * DAY],
  ["jumps back by a year", -365 * DAY],
])("a clock that %s does not end the points", (_title, jumpMs) => {
  const times = every(HOUR, 4 * DAY);
  const { points } = afterCopies([...times, 4 * DAY + jumpMs, 4 * DAY + HOUR], 7 * DAY);
  expect(points.at(-1)!.atMs).toBe(0);
});
