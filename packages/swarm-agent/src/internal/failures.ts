import { ExecutorError, type ExecutorErrorCode } from "../errors.ts";
import type { TaskExit } from "../executor.ts";
import { HEALTH_OUTPUT_CHARS_MAX } from "../limits.ts";
import { textOf } from "./text.ts";

/** The error for a spec that the executor cannot carry out. */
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

/** The error of a task that was stopped because of its health check, with the output of the last run. */
export function unhealthy(healthOutput: string): ExecutorError {
  const output = healthOutput.slice(0, HEALTH_OUTPUT_CHARS_MAX);
  return new ExecutorError("unhealthy", `unhealthy container${output === "" ? "" : `: ${output}`}`);
}
