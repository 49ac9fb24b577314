import type { ClientErrorReason } from "@waggle/client";
import type { TaskAccessError } from "@waggle/swarm-state";

const brand = Symbol.for("@waggle/engine-api.EngineApiError");

/**
 * An error response of the Engine API: an HTTP status and a message.
 *
 * | status | cause | state changed | retry |
 * | --- | --- | --- | --- |
 * | 400, 401, 403, 404, 409, 413, 414 | the request | no | no |
 * | 501 | the request needs something that this swarm does not support | no | no |
 * | 503 | this node is not a working manager, or the swarm has no leader | no | yes, later or on another manager |
 * | 500 | see the message: outdated version, invalid filter, unknown outcome, or a bug | maybe | after reading the state |
 */
export class EngineApiError extends Error {
  override readonly name = "EngineApiError";
  readonly code = "engine-api-error";
  /** HTTP status of the response. */
  readonly status: number;
  /**
   * A machine-readable cause. It is sent in the `Waggle-Reason` header, so that the body matches
   * Docker's.
   */
  readonly reason?: ClientErrorReason | undefined;

  constructor(
    status: number,
    message: string,
    options?: { cause?: unknown; reason?: ClientErrorReason | undefined },
  ) {
    super(message, options);
    this.status = status;
    this.reason = options?.reason;
    Object.defineProperty(this, brand, { value: true });
  }
}

/** Whether `value` is an {@link EngineApiError}. Works across several copies of this package. */
export function isEngineApiError(value: unknown): value is EngineApiError {
  return typeof value === "object" && value !== null && Reflect.get(value, brand) === true;
}

/** The error for features of Docker that this swarm does not support, in SwarmKit's format. */
export function unimplemented(message: string): EngineApiError {
  return new EngineApiError(501, `rpc error: code = Unimplemented desc = ${message}`);
}

/**
 * For each `ControlError` code: SwarmKit's name of the error, and Docker's HTTP status. Clients
 * compare these texts.
 */
const controlStatuses: ReadonlyMap<string, { readonly rpc: string; readonly status: number }> =
  new Map([
    ["invalid-argument", { rpc: "InvalidArgument", status: 400 }],
    ["failed-precondition", { rpc: "FailedPrecondition", status: 400 }],
    ["not-found", { rpc: "NotFound", status: 404 }],
    ["already-exists", { rpc: "AlreadyExists", status: 409 }],
    ["out-of-sequence", { rpc: "Unknown", status: 500 }],
    ["unimplemented", { rpc: "Unimplemented", status: 501 }],
    ["no-leader", { rpc: "Unavailable", status: 503 }],
    ["unavailable", { rpc: "Unavailable", status: 503 }],
    ["unknown-outcome", { rpc: "DeadlineExceeded", status: 500 }],
  ]);

/** The codes of `ControlError` that a client cannot tell from others by their HTTP status. */
const controlReasons: ReadonlyMap<string, ClientErrorReason> = new Map([
  ["out-of-sequence", "out-of-sequence"],
  ["no-leader", "leader-unavailable"],
  ["unavailable", "leader-unavailable"],
  ["unknown-outcome", "unknown-outcome"],
]);

/** Docker's HTTP status for each error code of {@link SwarmPort}. */
const swarmStatuses: ReadonlyMap<string, number> = new Map([
  ["invalid-argument", 400],
  ["bad-token", 500],
  ["wrong-key", 401],
  ["locked", 503],
  ["already-member", 503],
  ["not-member", 503],
  ["not-manager", 503],
  ["last-manager", 503],
  ["timeout", 503],
  ["unavailable", 503],
  ["unimplemented", 501],
]);

const taskAccessStatuses: ReadonlyMap<string, number> = new Map([
  ["invalid-argument", 400],
  ["not-found", 404],
  ["not-running", 409],
  ["unimplemented", 501],
  ["unavailable", 503],
]);

/** Converts anything that a handler throws to an error response. */
export function toApiError(error: unknown): EngineApiError {
  if (isEngineApiError(error)) return error;
  const message = messageOf(error);
  const code = codeOf(error);
  if (error instanceof Error && error.name === "ControlError" && code !== undefined) {
    if (code === "permission-denied") return new EngineApiError(403, message, { cause: error });
    const known = controlStatuses.get(code) ?? { rpc: "Internal", status: 500 };
    return new EngineApiError(known.status, `rpc error: code = ${known.rpc} desc = ${message}`, {
      cause: error,
      reason: controlReasons.get(code),
    });
  }
  const isOfTask = isTaskAccessError(error);
  const statuses = isOfTask ? taskAccessStatuses : swarmStatuses;
  const status = (code === undefined ? undefined : statuses.get(code)) ?? 500;
  const reason = isOfTask ? error.reason : undefined;
  return new EngineApiError(status, message, { cause: error, reason });
}

/**
 * The error may come from another copy of `@waggle/swarm-state`, so `instanceof` would not
 * recognize it.
 */
function isTaskAccessError(error: unknown): error is TaskAccessError {
  return error instanceof Error && error.name === "TaskAccessError";
}

/** Whether the managers are busy or have no leader, so that the same request may succeed soon. */
export function isTemporary({ status, cause }: EngineApiError): boolean {
  return status === 503 && cause instanceof Error && cause.name === "ControlError";
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

function codeOf(error: unknown): string | undefined {
  if (typeof error !== "object" || error === null || !("code" in error)) return undefined;
  return typeof error.code === "string" ? error.code : undefined;
}

/** Like {@link toApiError}, with `context` before the message. */
export function withContext(context: string, cause: unknown): EngineApiError {
  const { status, message, reason } = toApiError(cause);
  return new EngineApiError(status, `${context}: ${message}`, { cause, reason });
}
