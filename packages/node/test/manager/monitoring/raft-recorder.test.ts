import { expect, test } from "vitest";
import { LATENCY_POINTS, LATENCY_STEP_MS } from "../../../src/manager/limits.ts";
import { LatencySeries, seriesStartMs } from "../../../src/manager/monitoring/raft-recorder.ts";

const START = 1_000 * LATENCY_STEP_MS;
const HOUR = LATENCY_POINTS * LATENCY_STEP_MS;

test("each step has its mean and maximum, until it is an hour old", () => {
  const series = new LatencySeries();
  series.add(1, START);
  series.add(5, START + LATENCY_STEP_MS - 1);
  const { Mean, Max } = series.read(START + LATENCY_STEP_MS);
  expect([Mean.slice(-3), Max.slice(-3)]).toEqual([
    [null, 3, null],
    [null, 5, null],
  ]);
  expect(seriesStartMs(START + HOUR - 1)).toBe(START);
  expect(series.read(START + HOUR - 1).Max[0]).toBe(5);
  expect(new Set(series.read(START + HOUR).Max)).toEqual(new Set([null]));
  series.add(2, START + HOUR);
  expect(series.read(START + HOUR).Max.at(-1)).toBe(2);
});
