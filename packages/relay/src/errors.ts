/**
 * Codes of {@link RelayError}:
 *
 * - `invalid-argument`: a value is invalid, or a limit would be exceeded. Nothing changed, or with
 *   the option `partial` only the other items. Do not retry.
 * - `unavailable`: the relay's process did not start, or has ended. The change is kept, and applied
 *   when the process runs again. That is tried twice a second.
 * - `closed`: `close` was called. Nothing changed.
 */
export type RelayErrorCode = "invalid-argument" | "unavailable" | "closed";

const brand = Symbol.for("@waggle/relay/RelayError");

/** The only error class of this package; see {@link RelayErrorCode}. */
export class RelayError extends Error {
  override readonly name = "RelayError";
  readonly code: RelayErrorCode;

  constructor(code: RelayErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    Object.defineProperty(this, brand, { value: true });
  }
}

/** Whether `value` is a {@link RelayError}. Works across several copies of this package. */
export function isRelayError(value: unknown): value is RelayError {
  return typeof value === "object" && value !== null && brand in value;
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
