import { HANDLED_SPANS_MAX, KEPT_RUNS_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { integer, number, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { amount, count, longText, objectId, shortText } from "./fields.ts";

/**
 * The label with the cron text of a job. The labels of the other settings start with this name and
 * a dot.
 */
export const SCHEDULE_LABEL = "waggle.schedule";

/** When a job runs. Managers parse it from the labels of the service. */
export interface ScheduleSpec {
  /** Five fields, or a name such as `@daily`. */
  readonly cron: string;
  readonly timeZone: string;
  /** The policy when a run is due while the previous one is still active. */
  readonly overlap: "skip" | "replace";
  /** Whether a task that was lost with its node gets a replacement. */
  readonly onLost: "replace" | "fail";
  /** Absent: a run has no time limit. */
  readonly timeoutMs?: number | undefined;
  /** How late a run may start. */
  readonly deadlineMs: number;
}

/** A period that includes both of its ends. */
export interface TimeSpan {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A run that was started. */
export interface JobRun {
  /** The `jobIteration` of its tasks. */
  readonly iteration: number;
  readonly state: "running" | "succeeded" | "failed" | "timed-out" | "replaced";
  /** Absent if a user started it. */
  readonly scheduledAtMs?: number | undefined;
  readonly startedAtMs: number;
  /** Absent while it runs. */
  readonly durationMs?: number | undefined;
  /** Why it did not succeed. Otherwise empty. */
  readonly message: string;
  /** The task that made it fail. */
  readonly failedTaskId?: string | undefined;
  readonly exitCode?: number | undefined;
}

/** Consecutive scheduled runs that were skipped for the same reason. */
export interface SkippedTimes extends TimeSpan {
  /**
   * Why the runs were skipped. `overlap`: the previous run was still active. `missed`: no leader
   * could start the run before its deadline. `paused`: the job had no replicas.
   */
  readonly reason: "overlap" | "missed" | "paused";
  /** The run that started last before these times. 0 if there is none. */
  readonly afterIteration: number;
}

/**
 * The schedule of a job, and what it has done. Times are Unix milliseconds by the leader's system
 * clock.
 */
export interface Schedule {
  readonly spec: ScheduleSpec;
  /**
   * The first scheduled time after `afterMs` that is not in `handled`. Absent until the leader has
   * computed it.
   */
  readonly next?: { readonly afterMs: number; readonly atMs: number } | undefined;
  /** Why the leader cannot compute `next`. */
  readonly problem?: string | undefined;
  /**
   * Time spans whose scheduled runs never start again, even if the clock goes back. In the order
   * they were written.
   */
  readonly handled: readonly TimeSpan[];
  /** Oldest first. The tasks of these runs are kept. */
  readonly runs: readonly JobRun[];
  /** Oldest first. */
  readonly skipped: readonly SkippedTimes[];
  /** When the last successful run ended. */
  readonly lastSuccessAtMs?: number | undefined;
}

const spanFields = { fromMs: number(), toMs: number() };

/** Schema of {@link JobRun}. */
export const jobRunSchema: Schema<JobRun> = record<JobRun>({
  iteration: count,
  state: oneOf(["running", "succeeded", "failed", "timed-out", "replaced"]),
  scheduledAtMs: optional(number()),
  startedAtMs: number(),
  durationMs: optional(amount),
  message: longText,
  failedTaskId: optional(objectId),
  exitCode: optional(integer()),
});

export const scheduleSchema: Schema<Schedule> = record<Schedule>({
  spec: record<ScheduleSpec>({
    cron: shortText,
    timeZone: shortText,
    overlap: oneOf(["skip", "replace"]),
    onLost: oneOf(["replace", "fail"]),
    timeoutMs: optional(amount),
    deadlineMs: amount,
  }),
  next: optional(record<NonNullable<Schedule["next"]>>({ afterMs: number(), atMs: number() })),
  problem: optional(longText),
  handled: list(record<TimeSpan>(spanFields), HANDLED_SPANS_MAX),
  runs: list(jobRunSchema, KEPT_RUNS_MAX),
  skipped: list(
    record<SkippedTimes>({
      ...spanFields,
      reason: oneOf(["overlap", "missed", "paused"]),
      afterIteration: count,
    }),
    KEPT_RUNS_MAX,
  ),
  lastSuccessAtMs: optional(number()),
});
