/**
 * Why a context cannot be used or stored. No request was sent, and it is safe to try again after
 * fixing the cause.
 *
 * | code | meaning |
 * | --- | --- |
 * | `invalid-argument` | a name, an address or an exported context is malformed, or the user has no home directory |
 * | `not-found` | no context has this name |
 * | `unreadable` | the stored contexts or a key cannot be read; see `cause` |
 * | `unwritable` | a file cannot be written, and keeps its old content; see `cause` |
 */
export type ContextErrorCode = "invalid-argument" | "not-found" | "unreadable" | "unwritable";

const brand = Symbol.for("@waggle/client.ContextError");

/** An error of a context itself. If its machines do not respond, the error is a `ClientError`. */
export class ContextError extends Error {
  override readonly name = "ContextError";
  readonly code: ContextErrorCode;

  constructor(code: ContextErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    Object.defineProperty(this, brand, { value: true });
  }
}

/** Whether `value` is a {@link ContextError}. Works across several copies of this package. */
export function isContextError(value: unknown): value is ContextError {
  return typeof value === "object" && value !== null && Reflect.get(value, brand) === true;
}

export function invalidArgument(message: string): ContextError {
  return new ContextError("invalid-argument", message);
}
