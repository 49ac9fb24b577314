import type { JobRun, Schedule, SkippedTimes } from "@waggle/swarm-state";

/** A run with its tasks, or scheduled occurrences that were skipped. */
export interface RunView {
  readonly run: JobRun | SkippedTimes;
  /** Why the run did not succeed, or why the occurrences were skipped. Otherwise empty. */
  readonly message: string;
  /** The run's tasks: at most 100, oldest first. */
  readonly taskIds: readonly string[];
}

/** A scheduled job. */
export interface JobView extends Pick<Schedule, "spec" | "lastSuccessAtMs"> {
  /** The id of the job's service. */
  readonly id: string;
  readonly name: string;
  readonly stack: string | undefined;
  /** Absent if no run will start. */
  readonly nextAtMs: number | undefined;
  /** The run that started last. */
  readonly lastRun: RunView | undefined;
}

/** The reads of the control API about scheduled jobs. */
export interface JobReads {
  /** Sorted by name. */
  listJobs(): Promise<readonly JobView[]>;
  /**
   * The retained runs and skipped occurrences of a service, newest first. Fails if it has no
   * schedule.
   */
  listRuns(id: string): Promise<readonly RunView[]>;
}

/** The writes of the control API about scheduled jobs. */
export interface JobWrites {
  /**
   * Starts a run now. Fails while another one is under way, unless `replace` is set. The next time
   * stays as it is.
   */
  runJob(request: { readonly id: string; readonly replace: boolean }): Promise<JobRun>;
}
