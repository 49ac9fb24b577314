// The response of `GET /usage`, which is not part of Docker's API.

/** CPU and memory usage, now and in the last ten minutes. `null`: nothing was measured. */
export interface MeasuredJson {
  /** The number of busy CPU cores, such as 0.5 or 2. */
  readonly CPU: number | null;
  readonly MemoryBytes: number | null;
  /**
   * Only with `history=1`. Both lists have one point for each `Step`, and end at `At`. They are
   * shorter for new tasks.
   */
  readonly History?: {
    readonly CPU: readonly (number | null)[];
    readonly MemoryBytes: readonly (number | null)[];
  };
}

/** A running task. */
export interface TaskUsageJson extends MeasuredJson {
  readonly ID: string;
  /** Such as `web.1`. */
  readonly Name: string;
  readonly ServiceID: string;
  readonly NodeID: string;
  readonly Hostname: string;
  /** 0: unlimited. */
  readonly CPULimit: number;
  readonly MemoryLimitBytes: number;
}

/** The sum of a service's tasks. Its history includes those that have ended. */
export interface ServiceUsageJson extends MeasuredJson {
  readonly ID: string;
  readonly Name: string;
  /** Empty if it belongs to none. */
  readonly Stack: string;
  readonly RunningTasks: number;
  /** The running tasks that the sum includes. */
  readonly MeasuredTasks: number;
}

/** What the selected tasks use. */
export interface UsageJson {
  /** Unix milliseconds. */
  readonly At: number;
  /** Milliseconds between two points of a history. */
  readonly Step: number;
  readonly Services: readonly ServiceUsageJson[];
  readonly Tasks: readonly TaskUsageJson[];
  /** Messages that explain why tasks were not measured. */
  readonly Warnings: readonly string[];
}
