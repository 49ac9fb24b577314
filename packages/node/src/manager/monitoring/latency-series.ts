import type { SeriesJson } from "@waggle/engine-api";
import { LATENCY_POINTS, LATENCY_STEP_MS } from "../limits.ts";

interface Point {
  /** Unix time divided by the length of a step. */
  readonly step: number;
  count: number;
  sumMs: number;
  maxMs: number;
}

/** Mean and maximum of a duration for each step of the last hour. Times are Unix milliseconds. */
export class LatencySeries {
  readonly #points = Array.from<Point | undefined>({ length: LATENCY_POINTS });

  add(durationMs: number, nowMs: number): void {
    const step = Math.floor(nowMs / LATENCY_STEP_MS);
    const point = this.#at(step) ?? { step, count: 0, sumMs: 0, maxMs: 0 };
    this.#points[step % LATENCY_POINTS] = point;
    point.count += 1;
    point.sumMs += durationMs;
    point.maxMs = Math.max(point.maxMs, durationMs);
  }

  read(nowMs: number): SeriesJson {
    const first = seriesStartMs(nowMs) / LATENCY_STEP_MS;
    const points = this.#points.map((_, at) => this.#at(first + at));
    const values = (read: (point: Point) => number): (number | null)[] =>
      points.map((point) => (point === undefined ? null : Math.round(read(point) * 1_000) / 1_000));
    return { Mean: values(({ sumMs, count }) => sumMs / count), Max: values(({ maxMs }) => maxMs) };
  }

  #at(step: number): Point | undefined {
    const point = this.#points[step % LATENCY_POINTS];
    return point?.step === step ? point : undefined;
  }
}

/** The start of the first point. The last one contains `nowMs`. */
export function seriesStartMs(nowMs: number): number {
  return (Math.floor(nowMs / LATENCY_STEP_MS) - LATENCY_POINTS + 1) * LATENCY_STEP_MS;
}
