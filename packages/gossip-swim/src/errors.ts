/**
 * Codes of {@link SwimError}.
 *
 * | code | cause | state afterwards | retry |
 * |---|---|---|---|
 * | `invalid-argument` | the caller | unchanged | no |
 * | `no-peers` | no address of `join` answered | the addresses are retried in the background | any time |
 * | `not-running` | called before `start`, or after `leave` or `stop` | unchanged | on a new instance |
 * | `aborted` | the caller's signal | the operation continues in the background | any time |
 */
export type SwimErrorCode = "invalid-argument" | "no-peers" | "not-running" | "aborted";

const brand = Symbol.for("@waggle/gossip-swim.SwimError");

/** An error of the membership API. See {@link SwimErrorCode}. */
export class SwimError extends Error {
  override readonly name = "SwimError";
  readonly code: SwimErrorCode;

  constructor(code: SwimErrorCode, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.code = code;
    Object.defineProperty(this, brand, { value: true });
  }
}

/** Returns true for a {@link SwimError}, including one from another copy of this package. */
export function isSwimError(value: unknown): value is SwimError {
  return typeof value === "object" && value !== null && Reflect.get(value, brand) === true;
}

/**
 * Why bytes could not be decoded: the sender's fault, or damage in transit. State is unchanged. A
 * retry with the same bytes fails again.
 *
 * `truncated`: the bytes end too early · `malformed`: a field is out of range, or there are extra
 * bytes · `unsupported`: unknown version or message type · `too-large`: a limit is exceeded.
 */
export type CodecErrorCode = "truncated" | "malformed" | "unsupported" | "too-large";

const codecBrand = Symbol.for("@waggle/gossip-swim.CodecError");

/** The only error that decoders throw. */
export class CodecError extends Error {
  override readonly name = "CodecError";
  readonly code: CodecErrorCode;

  constructor(code: CodecErrorCode, message: string) {
    super(message);
    this.code = code;
    Object.defineProperty(this, codecBrand, { value: true });
  }
}

/** Returns true for a {@link CodecError}, including one from another copy of this package. */
export function isCodecError(value: unknown): value is CodecError {
  return typeof value === "object" && value !== null && Reflect.get(value, codecBrand) === true;
}
