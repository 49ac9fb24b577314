/** A line that a search has found. Its task and its service may be gone. */
export interface FoundLineJson {
  /** The service name. */
  readonly service: string;
  /** As `Slot` of a task: absent in global services, and for the first replica of a job. */
  readonly replica?: number | undefined;
  /** The node's host name. */
  readonly node: string;
  readonly stream: "stdout" | "stderr";
  /** RFC 3339. */
  readonly time: string;
  readonly taskId: string;
  readonly nodeId: string;
  /** Without the line end. */
  readonly text: string;
}

/** Logs that a search could not read. */
export interface MissingLogsJson {
  /** The node's host name. */
  readonly node: string;
  /**
   * `kept`: only the logs of removed tasks, if the node has any. `tasks`: also those of current
   * tasks.
   */
  readonly missing: "kept" | "tasks";
  readonly reason: string;
  /**
   * Only with `follow`. `began`: the manager keeps trying to read the node. `ended`: it has
   * succeeded, and the lines that were missing follow. That entry needs the option `resumed`.
   */
  readonly interruption?: "began" | "ended" | undefined;
}

/** The result of pruning one node's retained logs. */
export interface PrunedLogsJson {
  /** The node's host name. */
  readonly node: string;
  readonly bytes: number;
  /** Why the node has not confirmed it. */
  readonly error?: string | undefined;
}
