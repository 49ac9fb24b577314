/**
 * Codes of {@link HostNetworkError}:
 *
 * - `invalid-argument`: a value is invalid, or the resulting state would be inconsistent. Nothing
 *   changed. Do not retry.
 * - `unsupported`: this host does not support overlay networks, or not this one; the message says
 *   why. Nothing changed. Retry after fixing the host and restarting this process.
 * - `in-use`: another process, or this one, already manages the networks of this host. Nothing
 *   changed. Retry when it has ended.
 * - `incomplete`: some changes failed; the message names them. The others are in effect. The failed
 *   ones are tried again every five seconds, and with every further call.
 * - `closed`: `close` was called. Nothing changed.
 */
export type HostNetworkErrorCode =
  | "invalid-argument"
  | "unsupported"
  | "in-use"
  | "incomplete"
  | "closed";

const brand = Symbol.for("@waggle/host-network/HostNetworkError");

/** The only error class of this package; see {@link HostNetworkErrorCode}. */
export class HostNetworkError extends Error {
  override readonly name = "HostNetworkError";
  readonly code: HostNetworkErrorCode;
  /**
   * With `invalid-argument`. `conflict`: another item has the subnet, address, VXLAN id or port.
   */
  readonly reason?: "conflict" | undefined;

  constructor(
    code: HostNetworkErrorCode,
    message: string,
    options?: ErrorOptions & { readonly reason?: "conflict" | undefined },
  ) {
    super(message, options);
    this.code = code;
    this.reason = options?.reason;
    Object.defineProperty(this, brand, { value: true });
  }
}

/** Whether `value` is a {@link HostNetworkError}. Works across several copies of this package. */
export function isHostNetworkError(value: unknown): value is HostNetworkError {
  return typeof value === "object" && value !== null && brand in value;
}
