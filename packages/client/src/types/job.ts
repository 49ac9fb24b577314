/** When a job runs. It follows from the labels `waggle.schedule…` of its service. */
export interface ScheduleJson {
  /** Five fields, or a name such as `@daily`. */
  readonly Cron: string;
  readonly TimeZone: string;
  /** What happens when a run is due while the previous one is still running. */
  readonly Overlap: "skip" | "replace";
  /** Whether a task that was lost with its node gets a replacement. */
  readonly OnLost: "replace" | "fail";
  /** Absent: a run has no time limit. */
  readonly TimeoutMs?: number | undefined;
  /** How late a run may start. */
  readonly DeadlineMs: number;
}

/**
 * A run of a scheduled job, or consecutive scheduled occurrences that were skipped for the same
 * reason. Times are RFC 3339.
 */
export interface JobRunJson {
  /** From 1. It is the `JobIteration` of the run's tasks. Absent if skipped. */
  readonly Number?: number | undefined;
  readonly State: "running" | "succeeded" | "failed" | "timed-out" | "replaced" | "skipped";
  /** Absent if a user started the run. */
  readonly ScheduledAt?: string | undefined;
  /** The last of the skipped times, if there are several. `ScheduledAt` is the first. */
  readonly SkippedUntil?: string | undefined;
  /** Absent if skipped. */
  readonly StartedAt?: string | undefined;
  /** Absent if running or skipped. */
  readonly DurationMs?: number | undefined;
  /** Why the run failed or was skipped. Otherwise empty. */
  readonly Message: string;
  /** The exit code of the task that failed the run, if it exited. */
  readonly ExitCode?: number | undefined;
  /** The first 100 tasks of the run, oldest first. `GET /tasks/{id}/logs` has their output. */
  readonly TaskIDs: readonly string[];
}

/** A job with a schedule. Not part of Docker's API. Times are RFC 3339. */
export interface JobJson {
  /** The id of the job's service. */
  readonly ID: string;
  readonly Name: string;
  /** Absent if it belongs to no stack. */
  readonly Stack?: string | undefined;
  readonly Schedule: ScheduleJson;
  /** Absent if the job is scaled to 0, and for a moment after its schedule has changed. */
  readonly NextRunAt?: string | undefined;
  /** The run that started last. It may still be running. */
  readonly LastRun?: JobRunJson | undefined;
  /** When the last successful run ended. */
  readonly LastSuccessAt?: string | undefined;
}
