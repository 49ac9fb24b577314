import { TaskAccessError, type TaskReason } from "@waggle/swarm-state";
import type { TaskExit } from "./executor.ts";
import { HEALTH_OUTPUT_CHARS_MAX } from "./limits.ts";

/**
 * Codes of {@link AgentError}:
 *
 * - `options-invalid`: an option is invalid. Nothing was started.
 * - `task-unknown`: the node does not have this task. Nothing changed. Retry only if the task is
 *   about to be assigned.
 * - `not-running`: the agent was not started, or has stopped. Nothing changed.
 * - `directory-unusable`: the agent's directory cannot be read or written. Nothing was started.
 *   Retry after repairing it.
 * - `session-protocol`: a manager sent a message that the protocol does not allow. The session was
 *   closed; the tasks continue, and the agent connects to another manager by itself.
 */
export type AgentErrorCode =
  | "options-invalid"
  | "task-unknown"
  | "not-running"
  | "directory-unusable"
  | "session-protocol";

const agentBrand = Symbol.for("@waggle/swarm-agent/AgentError");
const executorBrand = Symbol.for("@waggle/swarm-agent/ExecutorError");

/** An error of the agent itself. */
export class AgentError extends Error {
  readonly code: AgentErrorCode;

  constructor(code: AgentErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = "AgentError";
    this.code = code;
    Object.defineProperty(this, agentBrand, { value: true });
  }
}

/** Whether `value` is an {@link AgentError}. Works across several copies of this package. */
export function isAgentError(value: unknown): value is AgentError {
  return typeof value === "object" && value !== null && agentBrand in value;
}

/**
 * Codes of {@link ExecutorError}:
 *
 * - `temporary`: the environment does not allow the step now. The agent retries it after a delay.
 * - `platform-unsupported`: the executor does not work on this machine. Nothing changed.
 * - `spec-unsupported`: the executor does not support something in the task's spec. Nothing was
 *   started. Do not retry.
 * - `start-failed`: the command could not be started. Nothing runs. The managers decide whether to
 *   create a new task.
 * - `image-unavailable`: the image is not on this node and cannot be pulled. Nothing was started.
 * - `unhealthy`: the task's health check failed, and the task was stopped.
 * - `interrupted`: the task ended because its Docker Engine or the machine stopped. Nothing runs.
 * - `exit-unknown`: the task has ended, but its exit code is unknown. Nothing runs.
 * - `stop-failed`: the task could not be stopped and may still run. Retry.
 * - `removed`: the controller's task was removed.
 * - `logs-invalid`: the log options are invalid.
 */
export type ExecutorErrorCode =
  | "temporary"
  | "platform-unsupported"
  | "spec-unsupported"
  | "start-failed"
  | "image-unavailable"
  | "unhealthy"
  | "interrupted"
  | "exit-unknown"
  | "stop-failed"
  | "removed"
  | "logs-invalid";

/** An error of an executor or a controller. Its message becomes the error in the task's status. */
export class ExecutorError extends Error {
  readonly code: ExecutorErrorCode;
  /** Becomes the reason in the status of a task that ends with this error. */
  readonly reason?: TaskReason | undefined;

  constructor(
    code: ExecutorErrorCode,
    message: string,
    options?: ErrorOptions & { readonly reason?: TaskReason | undefined },
  ) {
    super(message, options);
    this.name = "ExecutorError";
    this.code = code;
    this.reason = options?.reason;
    Object.defineProperty(this, executorBrand, { value: true });
  }
}

/** Whether `value` is an {@link ExecutorError}. Works across several copies of this package. */
export function isExecutorError(value: unknown): value is ExecutorError {
  return typeof value === "object" && value !== null && executorBrand in value;
}

/** The message of an error. */
export function textOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** The system's error code, e.g. `ENOENT`, if there is one. */
export function systemCodeOf(error: unknown): string | undefined {
  if (typeof error !== "object" || error === null || !("code" in error)) return undefined;
  return typeof error.code === "string" ? error.code : undefined;
}

/** Whether a system call has failed. Such an error says nothing about the content of a file. */
export function isSystemError(error: unknown): boolean {
  // Node has no code for some errors of file systems, such as EUCLEAN.
  return (
    (error instanceof Error && "syscall" in error) || /^E[A-Z]+$/.test(systemCodeOf(error) ?? "")
  );
}

/**
 * Whether a full disk has caused the error. `tar` and the Docker Engine return no code for that,
 * only a text.
 */
export function lacksSpace(error: unknown): boolean {
  if (error instanceof TaskAccessError && error.reason === "disk-full") return true;
  // eslint-disable-next-line waggle/codes -- This is a text of the C library.
  return systemCodeOf(error) === "ENOSPC" || /no space left/i.test(textOf(error));
}

/** The error for a spec that the executor cannot run. */
export function unsupported(message: string, options?: ErrorOptions): ExecutorError {
  return new ExecutorError("spec-unsupported", message, options);
}

/** For `.catch`: throws an ExecutorError that says `what` went wrong, and then the cause. */
export function failAs(code: ExecutorErrorCode, what: string): (cause: unknown) => never {
  return (cause) => {
    throw new ExecutorError(code, `${what}: ${textOf(cause)}`, { cause });
  };
}

/** The error text of a failed task, as in Docker. */
export function textOfExit({ exitCode, reason }: TaskExit): string {
  const text = `task: non-zero exit (${exitCode})`;
  return reason === undefined ? text : `${text}: ${reason}`;
}

/** The error of a task whose command has failed before the task counted as running. */
export function exitedInStart(exit: TaskExit): ExecutorError {
  return new ExecutorError("start-failed", textOfExit(exit), { reason: "non-zero-exit" });
}

/**
 * The error of a task that ended because the Engine or the machine stopped, whatever its exit code.
 */
export function interrupted(by: "the Docker Engine" | "this machine"): ExecutorError {
  const message = `${by} was stopped, and the task with it`;
  return new ExecutorError("interrupted", message, { reason: "interrupted" });
}

/** How Docker begins the error of a task whose command could not be started. */
export const NOT_STARTED = "starting container failed: ";

/** The error of a task whose command could not be started. */
export function startFailed(why: string, cause?: unknown): ExecutorError {
  return new ExecutorError("start-failed", NOT_STARTED + why, { cause, reason: "not-started" });
}

/**
 * The error of a task that was stopped because of its health check, with the output of the last
 * run.
 */
export function unhealthy(healthOutput: string): ExecutorError {
  const output = healthOutput.slice(0, HEALTH_OUTPUT_CHARS_MAX);
  return new ExecutorError("unhealthy", `unhealthy container${output === "" ? "" : `: ${output}`}`);
}

/** The error for a task with addresses on a node that cannot serve it. */
export function withoutOverlay(): ExecutorError {
  return needsAnotherNode("does not support overlay networks");
}

/** The error for a task with `relayNetworkIds` on a node without a relay. */
export function withoutRelay(): ExecutorError {
  return needsAnotherNode("has no relay");
}

function needsAnotherNode(why: string): ExecutorError {
  return new ExecutorError("platform-unsupported", `this node ${why}: the task needs another node`);
}
