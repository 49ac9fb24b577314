import type { TaskReason } from "@waggle/swarm-state";
import { ExecutorError, type ExecutorErrorCode } from "../../errors.ts";

/** The Engine refused a call, or its response is missing or incomplete. */
export class EngineError extends Error {
  /**
   * HTTP status. 0: there is no complete response, and the call may or may not have had an effect.
   */
  readonly status: number;

  constructor(status: number, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = "EngineError";
    this.status = status;
  }
}

/** Whether the response is missing or incomplete because the Engine is down. */
export function isEngineUnreachable(error: unknown): boolean {
  return error instanceof EngineError && error.status === 0;
}

/** Rethrows all errors except an outage of the Engine, which `EngineWatch` reports once. */
export function ignoreOutage(error: unknown): undefined {
  if (!isEngineUnreachable(error)) throw error;
}

/**
 * Whether the Engine refused with this status. Podman often returns 500 instead of Docker's status;
 * then the message is compared.
 */
export function isRefusal(error: unknown, status: number, message: RegExp): boolean {
  if (!(error instanceof EngineError)) return false;
  return error.status === status || (error.status === 500 && message.test(error.message));
}

export function isNotDirectory(error: unknown): boolean {
  return error instanceof EngineError && error.message.includes("not a directory");
}

export function isDiskFull(error: unknown): boolean {
  return error instanceof Error && error.message.includes("no space left on device");
}

/**
 * Whether a user has removed a container, or one of its networks of the swarm, as
 * `docker system prune` does.
 */
export function isPruned(error: unknown): boolean {
  if (!(error instanceof EngineError)) return false;
  return /no such container|network (?:waggle-\w+|[0-9a-f]{64}) not found/i.test(error.message);
}

/** Errors that do not depend on the task. A retry may succeed. */
const TRANSIENT_ERRORS =
  /no space left on device|timed? ?out|deadline exceeded|connection (?:refused|reset)|\bEOF\b|unavailable|no such host|temporary failure|too many ?requests/i;

/**
 * Converts an EngineError to an ExecutorError. Returns other errors unchanged.
 * @param code Used if a retry would not help.
 */
export function toStepError(
  error: unknown,
  code: ExecutorErrorCode,
  what: string,
  reason?: TaskReason,
): unknown {
  if (!(error instanceof EngineError)) return error;
  const isTransient =
    error.status === 0 ||
    isPruned(error) ||
    (error.status >= 500 && TRANSIENT_ERRORS.test(error.message));
  const text = error.status === 0 ? error.message : `${what}${error.message}`;
  return new ExecutorError(isTransient ? "temporary" : code, text, {
    cause: error,
    reason: error.status === 0 ? undefined : reason,
  });
}
