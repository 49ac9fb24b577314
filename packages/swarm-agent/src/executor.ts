import type { FileHandle } from "node:fs/promises";
import type {
  CommandStreams,
  ContainerStatus,
  NodeDataAccess,
  EnginePlugin,
  FileContent,
  GenericResource,
  KeptVolume,
  Labels,
  LogLine,
  Mount,
  NodeCondition,
  NodeVolumes,
  PortConfig,
  Task,
  TaskAccess,
  TaskReason,
  VolumeAccess,
} from "@waggle/swarm-state";

export type { LogLine };

/** Which part of a task's output to read. */
export interface LogOptions {
  readonly stdout: boolean;
  readonly stderr: boolean;
  /** Continue with new lines until the task has ended or `signal` is aborted. */
  readonly follow: boolean;
  /** Number of lines from the end; `undefined` means all. */
  readonly tail?: number | undefined;
  /** Only lines at or after this time. */
  readonly sinceMs?: number | undefined;
  /** Only lines before this time. */
  readonly untilMs?: number | undefined;
  /**
   * Called at most once, before the first line, with the number of lines that exist now and will be
   * read. Lines after these are new. Not called if the number is unknown.
   */
  readonly onBacklog?: ((lines: number) => void) | undefined;
  /** Ends the iteration without an error. */
  readonly signal: AbortSignal;
}

/** Options of every step. A cancelled step may be started again later. */
export interface StepOptions {
  readonly signal: AbortSignal;
  /**
   * Shows the progress of the step in the task's status, e.g. `pulling nginx:1.27: 12 of 57 MB`.
   * Each call is replicated to all managers, so leave a few seconds between two calls. A step that
   * makes no call for 6 minutes, besides the waits of its spec, is abandoned. To prevent that,
   * repeat the last message, which is not replicated again. `reason` becomes that of the status.
   */
  readonly onProgress?: ((message: string, reason?: TaskReason) => void) | undefined;
  /**
   * Reports whether the task can serve traffic; passed only to `wait`. Call it with `false` as soon
   * as the task must get no more traffic, if the step takes longer than that: its program has
   * ended, or is unhealthy. `true` takes that back.
   */
  readonly onServing?: ((isServing: boolean) => void) | undefined;
  /**
   * Reports pauses; passed only to `wait`. Call it when the task was paused from outside, as by
   * `docker pause`, and when it continues.
   */
  readonly onPaused?: ((isPaused: boolean) => void) | undefined;
  /**
   * Call it with the volumes of the task that its spec does not name, as soon as they are known.
   */
  readonly onVolumes?: ((volumes: readonly KeptVolume[]) => void) | undefined;
}

/** How a task ended. */
export interface TaskExit {
  readonly exitCode: number;
  /** The reason if it is known, e.g. `out of memory`. Shown if the exit code is not 0. */
  readonly reason?: string | undefined;
}

/** A task's resource usage. */
export interface UsageReading {
  /** CPU time since its start. */
  readonly cpuMs: number;
  readonly memoryBytes: number;
}

/** The contents of secrets and configs. */
export interface FileContents {
  /**
   * Returns a secret or config. Waits a few seconds if the content has not arrived yet: after a
   * restart, tasks are available before their secrets.
   * @throws ExecutorError `temporary` if it does not arrive.
   */
  get(kind: "secret" | "config", id: string, options: StepOptions): Promise<FileContent>;
}

/** What a task needs besides its spec. */
export interface TaskContext {
  readonly files: FileContents;
}

/**
 * Runs one task on this node. The agent calls prepare, start and wait in this order, and shutdown
 * at any time. All steps are idempotent: after a restart of the agent, a step may be repeated and
 * must continue where it stopped.
 */
export interface Controller {
  /** Downloads and creates what the task needs. Any error except `temporary` rejects the task. */
  prepare(options: StepOptions): Promise<void>;
  /** Starts the task; resolves when it runs. Any error except `temporary` fails the task. */
  start(options: StepOptions): Promise<void>;
  /** Resolves when the task has ended. Rejects with `exit-unknown` if the exit code is unknown. */
  wait(options: StepOptions): Promise<TaskExit>;
  /**
   * Sends the stop signal, and SIGKILL after the grace period. Resolves when no process of the task
   * runs any more. If it is cancelled, the task may continue to run.
   */
  shutdown(options: StepOptions & Pick<Task, "stopCause">): Promise<void>;
  /** Sends SIGKILL immediately. */
  terminate(): Promise<void>;
  /**
   * Kills the task if it still runs, and deletes all of its data on the node, including its logs.
   * Anonymous volumes stay with `keepsVolumes`.
   */
  remove(options?: { readonly keepsVolumes?: boolean | undefined }): Promise<void>;
  /**
   * Closes timers, files and watchers. The task continues, and another controller can take it over.
   * Idempotent.
   */
  release(): Promise<void>;
  /** The last known state of the process or container. `undefined` before it was started. */
  status(): ContainerStatus | undefined;
  /** The task's ports on this node, including automatically chosen ones. Optional. */
  ports?(): readonly PortConfig[] | undefined;
  /**
   * Whether the running task listens on a TCP port that other tasks can reach. Rejects if that is
   * unknown. Optional.
   */
  listens?(): Promise<boolean>;
  /** The task's output, in the order in which it was read. */
  logs(options: LogOptions): AsyncIterable<LogLine>;
  /**
   * Opens the files with the same output, oldest first, in the format of Docker's `json-file` or of
   * the executor for processes. Optional: without files, the agent searches and keeps the output
   * through `logs`.
   */
  logFiles?(options: StepOptions): Promise<OpenLogFiles | undefined>;
  /** The part of the output that the next `reset` of the executor deletes. Optional. */
  previousLogs?(options: LogOptions): AsyncIterable<LogLine>;
  /**
   * For `docker exec` and `docker cp`. Aborting `signal` ends all copies and closes the streams of
   * commands. Optional.
   */
  access?(options: StepOptions): Promise<TaskAccess>;
  /** Measures the task. `undefined` if it does not run. Optional. */
  usage?(options: StepOptions): Promise<UsageReading | undefined>;
}

/** What an executor adds to the node's description. */
export interface ExecutorDescription {
  /** Version of the Docker Engine. Shown as the node's engine version. */
  readonly version?: string | undefined;
  /** Labels of the Docker Engine. Constraints can use them (`engine.labels.…`). */
  readonly labels?: Labels | undefined;
  readonly plugins?: readonly EnginePlugin[] | undefined;
  /**
   * Generic resources of the Docker Engine (`node-generic-resources`). Those of the node have
   * priority.
   */
  readonly genericResources?: readonly GenericResource[] | undefined;
  /**
   * What the executor for processes can limit: `memory`, `cpu`, `pids`. Containers always have
   * limits.
   */
  readonly processLimits?: readonly string[] | undefined;
  /** Added to `engine.features` of the node. */
  readonly features?: readonly string[] | undefined;
  /** The named volumes. Tasks go to the node that has theirs. */
  readonly volumes?: NodeVolumes | undefined;
}

/** A container that runs on this node, for a task or not. */
export interface RunningContainer {
  readonly name: string;
  /** Only for a task of this node. */
  readonly taskId?: string | undefined;
  readonly labels: Labels;
  readonly mounts: readonly Pick<Mount, "type" | "source" | "readOnly">[];
}

/** Options of {@link Executor.attach}. */
export interface AttachOptions {
  /** Read only if the spec has `openStdin`. */
  readonly input: AsyncIterable<Uint8Array>;
  /**
   * Resolves when the task has a final state. The output must then end, even if the task has never
   * started.
   */
  readonly ended: Promise<unknown>;
  /** Closes the streams. */
  readonly signal: AbortSignal;
}

/** Runs tasks on this node. */
export interface Executor {
  /**
   * Listed in the node's description, so that the scheduler knows which tasks fit: `process` or
   * `docker`.
   */
  readonly name: string;
  /** Whether this executor can run the task. The first one that can is used. */
  supports(task: Task): boolean;
  /**
   * Creates a controller for a new task, or for one that an earlier agent started. Its status is
   * the last one observed.
   */
  controller(task: Task, context?: TaskContext): Promise<Controller>;
  /**
   * Ids of tasks that have processes, containers or files on this node. Optional. With it, the
   * agent removes tasks that are not assigned any more, even if its own record of them was lost.
   */
  heldTaskIds?(): Promise<readonly string[]>;
  /**
   * Lists the running containers. Called before a task with data starts, to find an earlier writer.
   * Optional. Without it, such a task waits until all `heldTaskIds` that the agent does not know
   * are discarded.
   */
  runningContainers?(options: StepOptions): Promise<readonly RunningContainer[]>;
  /**
   * Says which disk with data of the task is not mounted, or returns `undefined`. The task is
   * neither prepared nor started until then. The agent also asks about tasks that run, so that the
   * executor can remember their disks. Optional.
   */
  missingDiskOf?(task: Task, options: StepOptions): Promise<string | undefined>;
  /**
   * Makes a task that has ended startable again: the next controller finds it as if it had never
   * run, except for its output. Idempotent. Optional. Without it, the agent restarts no task of
   * this executor while it is isolated.
   */
  reset?(task: Task): Promise<void>;
  /**
   * Connects the standard streams of a one-off command. Called between `prepare` and `start`. The
   * output fails if a part of it is lost. Optional. Without it, such tasks are rejected.
   */
  attach?(task: Task, options: AttachOptions): Promise<CommandStreams>;
  /** Stops and removes a task by its id. */
  discard?(taskId: string): Promise<void>;
  /**
   * Removes shared resources, such as networks, that no task uses. They remain if an agent is
   * killed while it removes their last task. Optional.
   */
  removeUnused?(): Promise<void>;
  /**
   * Called when the agent starts. Must resolve when `describe` is up to date, or after a few
   * seconds. Call `onChange` whenever `describe` or `conditions` changes, until `close`. Optional.
   */
  open?(options: {
    readonly onChange: () => void;
    /** Whether the task has reached a final state, so that nothing of it may run. */
    readonly hasEnded?: ((taskId: string) => boolean) | undefined;
    /**
     * Retains a task's log. Call it before the output of an ended task is deleted outside of
     * `remove`. It never rejects, and has a deadline.
     */
    readonly keepLog?: ((taskId: string) => Promise<void>) | undefined;
  }): Promise<void>;
  /**
   * `undefined` while the executor cannot run tasks, e.g. because the Docker Engine is down.
   * Without this method it always can.
   */
  describe?(): ExecutorDescription | undefined;
  /** The problems that the executor has now. They become conditions of the node. Optional. */
  conditions?(): readonly NodeCondition[];
  /** For moves, exports and imports of volumes. Aborting `signal` ends all calls. Optional. */
  volumes?(options: StepOptions): Promise<VolumeAccess | undefined>;
  /** For the sizes and the removal of volumes. Optional. */
  data?(options: StepOptions): Promise<NodeDataAccess | undefined>;
  /** Called when the agent stops. Must not stop tasks. */
  close?(): Promise<void>;
}

/** The open files of a log, oldest first. Disposing the list closes them. */
export type OpenLogFiles = readonly FileHandle[] & AsyncDisposable;
