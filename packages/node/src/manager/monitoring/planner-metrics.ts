import type { PlannerRun } from "@waggle/swarm-manager";
import {
  counter,
  type MetricFamily,
  Histogram,
  type MetricSample,
} from "../../base/metrics-registry.ts";

/** Histogram buckets for planner runs. A run above 50 ms delays heartbeats and requests. */
const RUN_SECONDS = [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5];

/** Records the runs of planners while this manager is the leader. */
export class PlannerMetrics {
  readonly #planners = new Map<
    string,
    { readonly seconds: Histogram; changes: number; failures: number }
  >();

  readonly families: readonly MetricFamily[] = [
    {
      name: "planner_run_seconds",
      help: "Time that a planner needs for one plan, without writing it",
      type: "histogram",
      samples: () =>
        [...this.#planners].flatMap(([planner, { seconds }]) => seconds.samples({ planner })),
    },
    counter("planner_changes_total", "Changes that a planner has planned", () =>
      this.#read("changes"),
    ),
    counter("planner_failures_total", "Runs of a planner that failed and are repeated", () =>
      this.#read("failures"),
    ),
  ];

  record({ planner, durationMs, changes, hasFailed }: PlannerRun): void {
    const totals = this.#planners.get(planner) ?? {
      seconds: new Histogram(RUN_SECONDS),
      changes: 0,
      failures: 0,
    };
    this.#planners.set(planner, totals);
    totals.seconds.observe(durationMs / 1_000);
    totals.changes += changes;
    if (hasFailed) totals.failures += 1;
  }

  #read(total: "changes" | "failures"): MetricSample[] {
    return Array.from(this.#planners, ([planner, totals]) => ({
      labels: { planner },
      value: totals[total],
    }));
  }
}
