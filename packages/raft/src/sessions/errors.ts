/**
 * Why a command of a session was not applied. The state machine is unchanged.
 *
 * | code | cause | retry |
 * |---|---|---|
 * | `session-expired` | more recently used sessions replaced it, or it was ended | no: it is unknown whether earlier attempts were applied |
 * | `result-discarded` | the client reported that it has the result of this or a later command | no: it was decided before |
 * | `session-full` | too many commands of the client have no response | when some have one |
 * | `malformed` | the bytes are not a command of this version | no |
 */
export type RaftSessionErrorCode =
  | "session-expired"
  | "result-discarded"
  | "session-full"
  | "malformed";

const brand = Symbol.for("@waggle/raft.RaftSessionError");

/** The group decided not to apply a command. */
export class RaftSessionError extends Error {
  override readonly name = "RaftSessionError";
  readonly code: RaftSessionErrorCode;

  constructor(code: RaftSessionErrorCode, message: string) {
    super(message);
    this.code = code;
    Object.defineProperty(this, brand, { value: true });
  }
}

/** Returns true for a {@link RaftSessionError}, including one from another copy of this package. */
export function isRaftSessionError(value: unknown): value is RaftSessionError {
  return typeof value === "object" && value !== null && Reflect.get(value, brand) === true;
}
