const BRAND = Symbol.for("@waggle/raft-core.CodecError");

/**
 * Why bytes could not be decoded. The sender or writer of the bytes is at fault; decoding them
 * again does not help.
 *
 * - `truncated`: the bytes end inside a field.
 * - `unsafe-integer`: a number is greater than 2^53 - 1, or an unknown field has more than 64 bits.
 * - `wire-type`: a known field has the wrong wire type, or an unknown one an invalid wire type or
 *   field number.
 * - `unknown-value`: a message type, entry type or other enumeration value that members do not
 *   send, or a node that `WideIds` does not know.
 * - `missing-field`: a required part is absent.
 * - `out-of-range`: an election priority greater than `PRIORITY_MAX`.
 * - `limit`: too many repeated elements, or groups nested too deeply.
 */
export type CodecErrorCode =
  | "truncated"
  | "unsafe-integer"
  | "wire-type"
  | "unknown-value"
  | "missing-field"
  | "out-of-range"
  | "limit";

/** Bytes that could not be decoded. */
export class CodecError extends Error {
  override readonly name = "CodecError";
  readonly code: CodecErrorCode;

  constructor(code: CodecErrorCode, message: string) {
    super(message);
    this.code = code;
    Object.defineProperty(this, BRAND, { value: true });
  }
}

/** True for a {@link CodecError}, also from another copy of this package. */
export function isCodecError(value: unknown): value is CodecError {
  return typeof value === "object" && value !== null && Reflect.get(value, BRAND) === true;
}
