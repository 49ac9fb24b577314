import { ACME_DETAIL_LENGTH_MAX } from "../limits.ts";

/**
 * Codes of {@link AcmeError}:
 *
 * | code | cause | retry |
 * |---|---|---|
 * | `unavailable` | no response, a busy server, a server error, or a response that is not ACME | later, with the same order |
 * | `rate-limited` | a limit of the authority is reached | after `retryAfterMs`, with the same order |
 * | `refused` | the authority refused the request | after removing the cause, with a new order |
 * | `order-failed` | the validation failed, the order expired, or its certificate is wrong | with a new order |
 */
export type AcmeErrorCode = "unavailable" | "rate-limited" | "refused" | "order-failed";

const brand = Symbol.for("@waggle/swarm-identity.AcmeError");

/** The error of an ACME client. Its message is one line, and contains no key. */
export class AcmeError extends Error {
  override readonly name = "AcmeError";
  readonly code: AcmeErrorCode;
  /** The ACME problem type without its prefix, such as `dns`. Empty if the CA gave none. */
  readonly type: string;
  /** From the header `Retry-After`. */
  readonly retryAfterMs: number | undefined;
  /** The HTTP status, if the CA responded with an error. */
  readonly status?: number | undefined;

  constructor(
    code: AcmeErrorCode,
    message: string,
    details: {
      readonly type?: string;
      readonly retryAfterMs?: number | undefined;
      readonly status?: number | undefined;
    } = {},
  ) {
    super(
      message
        .replace(/[\p{C}\s]+/gu, " ")
        .trim()
        .slice(0, ACME_DETAIL_LENGTH_MAX),
    );
    this.code = code;
    this.type = details.type ?? "";
    this.retryAfterMs = details.retryAfterMs;
    this.status = details.status;
    Object.defineProperty(this, brand, { value: true });
  }
}

/** Whether `value` is an {@link AcmeError}. Works across several copies of this package. */
export function isAcmeError(value: unknown): value is AcmeError {
  return typeof value === "object" && value !== null && Reflect.get(value, brand) === true;
}
