import type { View } from "@waggle/swarm-state";
import type { LeaderContext, LeaderReconciler } from "../../loop/reconcilers.ts";
import { isLive } from "../../planner/task-predicates.ts";
import { CLOCK_CHECK_MS } from "../../rules/schedules/limits.ts";
import {
  isScheduledJob,
  type ScheduledJob,
  scheduledJobs,
  timeLimitOf,
} from "../../rules/schedules/runs.ts";
import { needsAdvance } from "../../rules/schedules/occurrences.ts";
import { advanceJob } from "./advance.ts";
import { JOBS_IN_FLIGHT_MAX } from "./limits.ts";

/**
 * Starts and ends the runs of scheduled jobs. A key is the id of a job. Between runs, nothing is
 * written.
 */
export function createScheduleReconciler({
  store,
  clock,
  systemClock,
  nextTime,
}: Pick<LeaderContext, "store" | "clock" | "systemClock" | "nextTime">): LeaderReconciler {
  const advance = (view: View, job: ScheduledJob, nowMs: number): ScheduledJob =>
    advanceJob(view, job, { nowMs, systemMs: systemClock.now() }, nextTime);
  /** When the next run starts, or the current one reaches its time limit. */
  const dueMs = (job: ScheduledJob): number => {
    const { next, problem } = job.schedule;
    const systemMs = systemClock.now();
    const startInMs = needsAdvance(job.schedule, systemMs) ? 0 : (next?.atMs ?? 0) - systemMs;
    return Math.min(problem === undefined ? clock.now() + startInMs : Infinity, timeLimitOf(job));
  };
  return {
    name: "schedules",
    describe: (id, view) => `start or end a run of job ${view.get("service", id)?.spec.name ?? id}`,
    concerns: (id, { services }) => services.some((service) => service.id === id),
    parallelMax: JOBS_IN_FLIGHT_MAX,
    // Timers do not notice that the system clock is set. And a global job can end by a change of a
    // node alone.
    resyncMs: CLOCK_CHECK_MS,
    allKeys: (view) => scheduledJobs(view).map(({ id }) => id),
    keysOf({ object }, view) {
      const id = object.kind === "task" && !isLive(object) ? object.serviceId : object.id;
      return isScheduledJob(view.get("service", id)) ? [id] : [];
    },
    async reconcile(id) {
      const job = store.view().get("service", id);
      if (!isScheduledJob(job)) return undefined;
      if (advance(store.view(), job, clock.now()) === job) return dueMs(job);
      return store.update((tx) => {
        const newest = tx.get("service", id);
        if (!isScheduledJob(newest)) return undefined;
        const advanced = advance(tx, newest, tx.nowMs);
        if (advanced !== newest) tx.update(advanced);
        return dueMs(advanced);
      });
    },
  };
}
