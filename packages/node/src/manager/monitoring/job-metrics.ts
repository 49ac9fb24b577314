import type { Schedule, SwarmStore } from "@waggle/swarm-state";
import {
  type MetricFamily,
  gauge,
  type MetricSample,
  seconds,
} from "../../base/metrics-registry.ts";

/** Metrics of scheduled jobs. Their label is `service`, since Prometheus sets `job`. */
export function jobMetrics(store: Pick<SwarmStore, "view">): MetricFamily[] {
  const perJob = (read: (schedule: Schedule) => number | undefined) =>
    function* (): Generator<MetricSample> {
      for (const mode of ["replicated-job", "global-job"]) {
        for (const { spec, schedule } of [...store.view().listBy("service", "mode", mode)]) {
          const value = schedule && read(schedule);
          if (value !== undefined) yield { labels: { service: spec.name }, value };
        }
      }
    };
  return [
    gauge(
      "job_last_success_timestamp_seconds",
      "End of the last successful run of a scheduled job",
      perJob(({ lastSuccessAtMs }) => seconds(lastSuccessAtMs)),
    ),
    gauge(
      "job_next_run_timestamp_seconds",
      "Next time of a scheduled job",
      perJob(({ next }) => seconds(next?.atMs)),
    ),
    gauge(
      "job_last_duration_seconds",
      "Duration of the last run that has ended",
      perJob((schedule) => seconds(lastEnded(schedule)?.durationMs)),
    ),
    gauge(
      "job_failing",
      "1 if the last run that has ended did not succeed, or a time was skipped since then, else 0",
      perJob((schedule) => Number(isFailing(schedule))),
    ),
  ];
}

function lastEnded({ runs }: Schedule): Schedule["runs"][number] | undefined {
  return runs.findLast(({ state }) => state !== "running");
}

/**
 * Whether a scheduled job is failing. A successful run excuses the occurrences that were skipped
 * while it ran.
 */
function isFailing(schedule: Schedule): boolean {
  const { state = "succeeded", iteration = 0 } = lastEnded(schedule) ?? {};
  const { reason = "paused", afterIteration = 0 } = schedule.skipped.at(-1) ?? {};
  const isSkipping =
    reason === "missed"
      ? afterIteration >= iteration
      : reason === "overlap" && afterIteration > iteration;
  return state !== "succeeded" || isSkipping || schedule.problem !== undefined;
}
