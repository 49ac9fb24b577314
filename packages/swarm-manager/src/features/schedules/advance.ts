import type { View } from "@waggle/swarm-state";
import { isScaledToZero, openRunOf } from "@waggle/swarm-state/internal";
import { SHOWN_ERROR_CHARS_MAX } from "../../rules/limits.ts";
import { endRun, skipTimes, startRun, withSchedule } from "../../rules/schedules/runs.ts";
import type { LeaderTime, ScheduledJob } from "../../rules/schedules/runs.ts";
import { needsAdvance, advanceSchedule } from "../../rules/schedules/occurrences.ts";
import type { NextTime, ScheduleAdvance } from "../../rules/schedules/occurrences.ts";
import { outcomeOf } from "./outcome.ts";

/**
 * Brings a job up to date: ends its run if that is over, and starts the one that is due. The new
 * run and the following time are parts of one object, so every leader sees both or neither. Returns
 * the same object if there is nothing to do.
 */
export function advanceJob(
  view: View,
  stored: ScheduledJob,
  at: LeaderTime,
  nextTime: NextTime | undefined,
): ScheduledJob {
  let job = settleRun(view, stored, at);
  if (!needsAdvance(job.schedule, at.systemMs)) return job;
  let taken: ScheduleAdvance;
  try {
    if (nextTime === undefined) throw new Error("it does not support schedules");
    taken = advanceSchedule(job.schedule, at.systemMs, nextTime);
  } catch (error) {
    // For example, a time zone that only another manager's Node.js knows.
    const problem = (error as Error).message.slice(0, SHOWN_ERROR_CHARS_MAX);
    return problem === job.schedule.problem ? job : withSchedule(job, { problem });
  }
  const { next, handled, missed, dueAtMs } = taken;
  job = withSchedule(job, { next, handled, problem: undefined });
  if (missed !== undefined) job = skipTimes(job, isScaledToZero(job) ? "paused" : "missed", missed);
  if (dueAtMs === undefined) return job;
  const due = { fromMs: dueAtMs, toMs: dueAtMs };
  if (isScaledToZero(job)) return skipTimes(job, "paused", due);
  if (openRunOf(job) !== undefined && job.schedule.spec.overlap === "skip") {
    return skipTimes(job, "overlap", due);
  }
  return startRun(job, at, dueAtMs);
}

/** Records the end of the current run, if its tasks have ended or it has timed out. */
export function settleRun(view: View, job: ScheduledJob, at: LeaderTime): ScheduledJob {
  const end = openRunOf(job) && outcomeOf(view, job, at.nowMs);
  return end === undefined ? job : endRun(job, at, end);
}
