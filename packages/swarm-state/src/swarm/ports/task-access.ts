/** Size of a terminal in characters. */
export interface TerminalSize {
  readonly rows: number;
  readonly columns: number;
}

/**
 * A command to run in a task, as with `docker exec`. Placeholders are not replaced in its arguments
 * and variables.
 */
export interface ExecCommand {
  /** The program and its arguments. */
  readonly argv: readonly string[];
  /** `KEY=value`, on top of the task's environment. */
  readonly env: readonly string[];
  /** Empty: the task's user. */
  readonly user: string;
  /** An absolute path. Empty: the task's working directory. */
  readonly dir: string;
  /** Whether the command gets a terminal. All its output is then `stdout`. */
  readonly tty: boolean;
  readonly size?: TerminalSize | undefined;
  /** Which streams are connected. With none, the command runs in the background. */
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  /** Whether the command gets all capabilities. Only for containers. */
  readonly privileged: boolean;
}

/** A part of a command's output. */
export interface ExecOutput {
  readonly stream: "stdout" | "stderr";
  readonly data: Uint8Array;
}

/** A command that was started in a task. */
export interface Exec {
  /** The command's output, readable once. The command blocks while it is not being read. */
  readonly output: AsyncIterable<ExecOutput>;
  /** Does nothing without a terminal, or after the command has ended. */
  resize(size: TerminalSize): Promise<void>;
  /** Resolves when the command has ended. Call it after `output` has ended. */
  exitCode(): Promise<number>;
}

/** The output and the terminal of a one-off command. */
export type CommandStreams = Pick<Exec, "output" | "resize">;

/** How many bytes a client has exchanged with a one-off command, before it lost its connection. */
export interface StreamPosition {
  readonly inputBytes: number;
  readonly outputBytes: number;
}

/** A file or folder of a task. */
export interface PathStat {
  /** The last part of the path. */
  readonly name: string;
  readonly size: number;
  /** Type and permissions in the bits of Go's `FileMode`, as in Docker's API. */
  readonly mode: number;
  readonly modifiedAtMs: number;
  /** For a symbolic link, the absolute path to which it leads. Otherwise empty. */
  readonly linkTarget: string;
}

/** Options of {@link TaskAccess.writeArchive}. */
export interface ArchiveOptions {
  /**
   * Whether the files belong to the container's user instead of root. Those of a process always
   * belong to its user.
   */
  readonly copyOwner: boolean;
  /**
   * Whether to refuse to replace a folder by a file, or a file by a folder. For a process, this is
   * always refused.
   */
  readonly keepTypes: boolean;
}

/** A TCP connection to a task. */
export interface TaskConnection {
  /** What the task sends, readable once. It fails if the connection is reset or lost. */
  readonly output: AsyncIterable<Uint8Array>;
  /**
   * Sends all of `input`, and then closes this direction. Call it once. It resolves early if the
   * task has closed the connection, and may wait until `output` has ended.
   */
  send(input: AsyncIterable<Uint8Array>): Promise<void>;
}

/** A TCP port of a task. Both methods throw `not-found` unless the task itself listens on it. */
export interface TaskPort {
  /** Checks that the task listens, without connecting. */
  check(): Promise<void>;
  connect(): Promise<TaskConnection>;
}

/**
 * Runs commands in a running task, copies its files, and connects to its ports. All methods throw
 * {@link TaskAccessError}.
 */
export interface TaskAccess {
  /** Resolves when the command was started. `input` is read only if the command has `stdin`. */
  exec(command: ExecCommand, input: AsyncIterable<Uint8Array>): Promise<Exec>;
  /**
   * Connects to the task of a one-off command, in place of an earlier client. Without `position`,
   * the call lets the task start. The command gets the end of its input only if `input` ends
   * without an error. Optional.
   * @throws TaskAccessError `invalid-argument` if bytes were lost; `not-running` if the node has
   *   closed the streams.
   */
  attach?(
    position: StreamPosition | undefined,
    input: AsyncIterable<Uint8Array>,
  ): Promise<CommandStreams>;
  /**
   * Paths are relative to the task's root. A last symbolic link is followed only if the path ends
   * with `/` or `/.`.
   */
  stat(path: string): Promise<PathStat>;
  /** The file or folder as a tar archive. */
  readArchive(path: string): AsyncIterable<Uint8Array>;
  /**
   * Unpacks a tar archive into an existing folder. After an error, a part of it may be unpacked.
   */
  writeArchive(
    path: string,
    archive: AsyncIterable<Uint8Array>,
    options: ArchiveOptions,
  ): Promise<void>;
  /** A TCP port of the task, by the number that the task's spec uses. Optional. */
  port?(port: number): TaskPort;
}

/**
 * Codes of {@link TaskAccessError}:
 *
 * - `not-running`: the task has not started, or has ended. Nothing changed.
 * - `not-found`: the path does not exist, or the task does not listen on the port. Nothing changed.
 * - `invalid-argument`: the command, user, path or archive cannot be used. Do not retry.
 * - `unimplemented`: the task's node cannot do this. Nothing changed.
 * - `unavailable`: the node or its Docker Engine is busy or does not respond. A command may have
 *   started and may still run.
 * - `failed`: see the message.
 */
export type TaskAccessErrorCode =
  | "not-running"
  | "not-found"
  | "invalid-argument"
  | "unimplemented"
  | "unavailable"
  | "failed";

/** All values of {@link TaskAccessErrorReason}. */
export const TASK_ACCESS_REASONS = [
  "disk-full",
  "cannot-copy-changes",
  "pause-too-short",
  "not-a-directory",
  "damaged",
  "store-is-read",
] as const;

/**
 * What caused a {@link TaskAccessError}, where callers treat the causes of one code differently.
 * Later releases may add values.
 *
 * - `disk-full`: the node's disk has no space for the copy.
 * - `cannot-copy-changes`: the node lacks root, a program or an executor that copies the changes of
 *   volumes.
 * - `pause-too-short`: the changed files could not be read while the tasks were paused.
 * - `not-a-directory`: an archive should be unpacked into something that is not a folder.
 * - `damaged`: a file of a copy differs from its original.
 * - `store-is-read`: a restore or an export is reading the copy store.
 */
export type TaskAccessErrorReason = (typeof TASK_ACCESS_REASONS)[number];

/** An error of {@link TaskAccess}, with a message for users. */
export class TaskAccessError extends Error {
  override readonly name = "TaskAccessError";
  readonly code: TaskAccessErrorCode;
  /**
   * Absent for most errors. Decide by the code and the reason, because any release may reword the
   * message.
   */
  readonly reason?: TaskAccessErrorReason | undefined;
  /** The node that has answered with this error. Absent if the error arose on this node. */
  readonly nodeId?: string | undefined;

  constructor(
    code: TaskAccessErrorCode,
    message: string,
    options?: {
      cause?: unknown;
      reason?: TaskAccessErrorReason | undefined;
      nodeId?: string | undefined;
    },
  ) {
    super(message, options);
    this.code = code;
    this.reason = options?.reason;
    this.nodeId = options?.nodeId;
  }
}

/** One line of a task's output, without the line break. */
export interface LogLine {
  readonly stream: "stdout" | "stderr";
  /** When the executor read the line, by the node's clock. */
  readonly timestampMs: number;
  readonly text: Uint8Array;
  /**
   * What log options such as `labels` add, in Docker's format: `key=value,…`, escaped as in a
   * query.
   */
  readonly attributes?: string | undefined;
}
