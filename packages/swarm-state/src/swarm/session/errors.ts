/**
 * Why a session message could not be encoded or decoded: longer than `SESSION_MESSAGE_BYTES_MAX`,
 * of an unknown format version, or not a valid message. The sender caused it. Nothing changed;
 * sending the same message again fails again.
 */
export type SessionCodecErrorCode = "too-large" | "unsupported-version" | "malformed";

const SESSION_CODEC_ERROR = Symbol.for("@waggle/swarm-state.SessionCodecError");

/** A session message could not be encoded or decoded; see {@link SessionCodecErrorCode}. */
export class SessionCodecError extends Error {
  override readonly name = "SessionCodecError";
  readonly code: SessionCodecErrorCode;

  constructor(
    code: SessionCodecErrorCode,
    message: string,
    options?: { readonly cause?: unknown },
  ) {
    super(message, options);
    this.code = code;
    Object.defineProperty(this, SESSION_CODEC_ERROR, { value: true });
  }
}

/** Whether `error` is a {@link SessionCodecError}. Works across several copies of this package. */
export function isSessionCodecError(error: unknown): error is SessionCodecError {
  return typeof error === "object" && error !== null && SESSION_CODEC_ERROR in error;
}
