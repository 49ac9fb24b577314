import type { ClientErrorReason } from "./types/reasons.ts";

/**
 * Why a call failed.
 *
 * | code | meaning | did the swarm change? |
 * | --- | --- | --- |
 * | `refused` | the node responded with an error (see `status`), or the request is invalid | no, unless `status` is 500 |
 * | `conflict` | others changed the object during each attempt to update it | no |
 * | `unreachable` | no connection to the node; see `cause` | no |
 * | `interrupted` | the connection ended before the response was complete | maybe |
 * | `timeout` | the deadline passed | maybe |
 * | `invalid-answer` | the response is not in the format of the API | maybe |
 * | `unsupported` | the node has a release before 0.30.0; update it | maybe |
 * | `stuck` | `services.wait`, `once`: tasks cannot run without a change | no |
 * | `paused` | `services.wait`: the update is paused, or the job has failed | no |
 * | `rolled-back` | `services.wait`: the update failed and was rolled back | no |
 */
export type ClientErrorCode =
  | "refused"
  | "conflict"
  | "unreachable"
  | "interrupted"
  | "timeout"
  | "invalid-answer"
  | "unsupported"
  | "stuck"
  | "paused"
  | "rolled-back";

const brand = Symbol.for("@waggle/client.ClientError");

/** The error of all calls. An aborted call rejects with the reason of its signal instead. */
export class ClientError extends Error {
  override readonly name = "ClientError";
  readonly code: ClientErrorCode;
  /** HTTP status of the node's response, such as 404. 0 without a response. */
  readonly status: number;
  /**
   * Absent for most errors. Decide by `code`, `status` and `reason`, because any release may reword
   * the message.
   */
  readonly reason?: ClientErrorReason | undefined;

  constructor(
    code: ClientErrorCode,
    message: string,
    options: { status?: number; reason?: ClientErrorReason | undefined; cause?: unknown } = {},
  ) {
    super(message, options);
    this.code = code;
    this.status = options.status ?? 0;
    this.reason = options.reason;
    Object.defineProperty(this, brand, { value: true });
  }
}

/** Whether `value` is a {@link ClientError}. Works across several copies of this package. */
export function isClientError(value: unknown): value is ClientError {
  return typeof value === "object" && value !== null && Reflect.get(value, brand) === true;
}

/** Whether a node has refused a call for this reason. */
export function hasReason(error: unknown, reason: ClientErrorReason): boolean {
  return isClientError(error) && error.reason === reason;
}

/** Whether an error may be transient, caused by an election or a manager restart. */
export function isTransient(error: unknown): boolean {
  if (!isClientError(error) || error.code === "unsupported") return false;
  return error.code !== "refused" || error.status === 503;
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

export function invalidResponse(reason: string): ClientError {
  return new ClientError(
    "invalid-answer",
    `the node sent an invalid answer: ${reason}. Check that this is the socket of a node.`,
  );
}

/** @throws ClientError `invalid-answer` */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw invalidResponse(messageOf(cause));
  }
}
