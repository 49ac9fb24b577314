/**
 * Causes of a {@link NodeError}.
 *
 * - `invalid-argument`: the request is invalid. Nothing changed.
 * - `already-member`, `not-member`, `not-manager`: the node's membership or role does not allow it.
 *   Nothing changed.
 * - `bad-token`: the join token is invalid or outdated. Nothing changed.
 * - `locked`, `wrong-key`: this manager needs the unlock key, or got another one. Nothing changed.
 * - `wrong-clock`: the clock of this machine or of the leader is wrong. Nothing changed.
 * - `last-manager`: leaving would end the swarm or its quorum. Nothing changed; `--force` overrides
 *   it.
 * - `timeout`, `unavailable`: the other node did not respond, or has no leader. Nothing changed on
 *   this node; a retry can help.
 * - `unimplemented`: not supported. Nothing changed.
 * - `damaged`: a file in the data directory is invalid. Nothing changed.
 * - `protocol`: another node sent an invalid message. The connection was closed.
 */
export type NodeErrorCode =
  | "invalid-argument"
  | "already-member"
  | "not-member"
  | "not-manager"
  | "bad-token"
  | "locked"
  | "wrong-key"
  | "wrong-clock"
  | "last-manager"
  | "timeout"
  | "unavailable"
  | "unimplemented"
  | "damaged"
  | "protocol";

/** An error with a message for users. */
export class NodeError extends Error {
  override readonly name = "NodeError";
  readonly code: NodeErrorCode;

  constructor(code: NodeErrorCode, message: string, options?: { cause?: unknown }) {
    super(message, options);
    this.code = code;
  }
}

/** The message of anything that was thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** The `code` of anything that was thrown, `internal` if it has none. */
export function codeOf(error: unknown): string {
  if (typeof error === "object" && error !== null && "code" in error) {
    if (typeof error.code === "string") return error.code;
  }
  return "internal";
}

/** For `.catch`: the result is `undefined` if the file does not exist. Throws all other errors. */
export function ignoreMissing(error: unknown): undefined {
  if (codeOf(error) !== "ENOENT") throw error;
}
