import { type HoldCounts, LATENCY_BOUNDS_MS, type RouteStats } from "../http-types.ts";

/** The counters of one route in one process. */
export class RouteCounters implements RouteStats {
  readonly id: string;
  readonly statusCounts: number[] = [0, 0, 0, 0, 0];
  readonly latencyCounts: number[] = [0, ...LATENCY_BOUNDS_MS.map(() => 0)];
  latencySumMs = 0;
  open = 0;
  held = 0;
  readonly holdCounts: Record<keyof HoldCounts, number> = {
    released: 0,
    expired: 0,
    abandoned: 0,
    refused: 0,
  };

  constructor(id: string) {
    this.id = id;
  }

  count(status: number, latencyMs: number): void {
    const bucket = LATENCY_BOUNDS_MS.findIndex((bound) => latencyMs <= bound);
    increment(this.statusCounts, Math.min(Math.floor(status / 100), 5) - 1);
    increment(this.latencyCounts, bucket < 0 ? LATENCY_BOUNDS_MS.length : bucket);
    this.latencySumMs += latencyMs;
  }
}

function increment(counts: number[], at: number): void {
  counts[at] = (counts[at] ?? 0) + 1;
}
