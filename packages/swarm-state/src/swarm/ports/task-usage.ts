// Resource usage of tasks. Nodes keep these measurements in memory; they never enter the state.

/** The sampling interval of the usage history. */
export const USAGE_STEP_MS = 10_000;

/** Samples that a node retains per task: ten minutes. */
export const USAGE_POINTS_MAX = 60;

/** One sample of CPU and memory usage. */
export interface UsagePoint {
  /** CPU usage in cores, such as 0.5 or 2. */
  readonly cpu: number;
  readonly memoryBytes: number;
}

/** The measurements of one task. */
export interface TaskUsage {
  readonly taskId: string;
  /** `null` if the task does not run, or could not be measured. */
  readonly current: UsagePoint | null;
  /** One point for each 10 s, the newest last. `null`: nothing was measured in that step. */
  readonly history: readonly (UsagePoint | null)[];
}
