import type {
  CommandStreams,
  NodeDataAccess,
  LogSearch,
  ManagerPeer,
  NodeLogs,
  StreamPosition,
  Task,
  TaskAccess,
  TaskStatus,
  TaskUsage,
  VolumeAccess,
} from "@waggle/swarm-state";
import type { AgentListener } from "./events.ts";
import type { LogLine, LogOptions, StepOptions } from "./executor.ts";

/** What happens to the tasks when the agent stops. */
export interface AgentStopOptions {
  /**
   * - `leave-running`: the tasks continue, and the next agent with the same directory takes them
   *   over.
   * - `stop`: the agent reports its shutdown, so that the managers replace the tasks immediately,
   *   and then stops them.
   */
  readonly tasks: "leave-running" | "stop";
  /**
   * With `leave-running`: first notifies the managers that the node restarts, so that they wait for
   * it. Takes up to 3 s. The event `restart:recorded` shows that it succeeded. Default: they are
   * not notified.
   */
  readonly announcesRestart?: boolean | undefined;
}

/** One connection of the client of a one-off command. */
export interface AttachedClient {
  /** Absent in the first connection. */
  readonly position?: StreamPosition | undefined;
  readonly input: AsyncIterable<Uint8Array>;
  /** Ends the connection, but not the command. */
  readonly signal: AbortSignal;
}

/** The agent of a node: keeps a session with a manager and runs the tasks that it assigns. */
export interface Agent {
  /**
   * Continues recorded tasks and starts to connect to the managers. Resolves without waiting for a
   * connection.
   * @throws AgentError `directory-unusable`; `not-running` if it was started before.
   */
  start(): Promise<void>;
  /** Ends the session. Further calls do nothing. */
  stop(options: AgentStopOptions): Promise<void>;
  /** Calls `listener` for every event from now on. Returns an unsubscribe function. */
  subscribe(listener: AgentListener): () => void;
  /** The managers that the agent knows. */
  managers(): readonly ManagerPeer[];
  /** The node's tasks with their last observed status. */
  taskStatuses(): readonly { readonly taskId: string; readonly status: TaskStatus }[];
  /**
   * The node's tasks. Their status is the last observed one, which the managers may not have yet.
   */
  tasks(): readonly Task[];
  /** The tasks without a final state. Unlike `tasks`, it has those that are being removed. */
  unfinishedTasks(): readonly Task[];
  /**
   * Kills a task. It fails with this message, and is replaced as after a reboot. Repeat the call
   * until the task has ended, because it has no effect between two steps.
   */
  interruptTask(taskId: string, message: string): void;
  /**
   * The time of the last contact with a manager that has a quorum, in Unix milliseconds, once there
   * has been none for ten seconds. Otherwise `undefined`.
   */
  aloneSinceMs(): number | undefined;
  /**
   * The output of a task. Iterating throws AgentError `task-unknown` if the node has neither the
   * task nor its log.
   */
  taskLogs(taskId: string, options: LogOptions & Pick<LogSearch, "text">): AsyncIterable<LogLine>;
  /** The logs of all tasks, including the retained logs in `keptLogsDirectory`. */
  readonly logs: NodeLogs;
  /**
   * Runs commands in a task and copies its files. Aborting `signal` ends all copies and closes the
   * streams of commands.
   * @throws TaskAccessError `not-running`, `unimplemented`.
   */
  taskAccess(taskId: string, options: StepOptions): Promise<TaskAccess>;
  /** Connects a client to a one-off command, as `TaskAccess.attach` describes. */
  attachTask(taskId: string, client: AttachedClient): CommandStreams;
  /**
   * Measures the CPU and memory of these tasks, and adds their last ten minutes. Leaves out unknown
   * tasks.
   */
  taskUsage(taskIds: readonly string[]): Promise<TaskUsage[]>;
  /**
   * Reads and writes the node's volumes. Aborting `signal` ends all calls.
   * @throws TaskAccessError `unavailable`.
   */
  volumeAccess(options: StepOptions): Promise<VolumeAccess>;
  /**
   * Measures the node's volumes and paths, and deletes volumes. Rejects with TaskAccessError
   * `unavailable` without a Docker Engine.
   */
  dataAccess(options: StepOptions): Promise<NodeDataAccess>;
  /** Sends the node's description now if it changed. The agent also does this every 20 seconds. */
  refreshDescription(): void;
  /**
   * Closes a session with this manager immediately and connects to another one. Use it if the
   * manager is known to be dead although its connection has not failed yet.
   */
  leaveManager(nodeId: string): void;
  /**
   * Connects now if the agent has no session and waits before its next attempt. Use it if a manager
   * is known to be reachable again.
   */
  retrySession(): void;
}
