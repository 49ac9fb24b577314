/**
 * Codes of {@link SocketError}. Nothing stays open after an error.
 *
 * | code | cause | retry |
 * |---|---|---|
 * | `invalid-argument` | the caller | no |
 * | `address-in-use` | another socket uses the port | with another port, or later |
 * | `address-unavailable` | this machine does not have the address, or does not allow the port | no |
 * | `unreachable` | the network, or an unknown host name | later |
 * | `refused` | no process listens there | later |
 * | `timeout` | the peer or the network was too slow | later |
 * | `aborted` | the caller's signal | any time |
 * | `broken` | the peer reset the stream | on a new stream |
 * | `closed` | the stream or the sockets were closed locally | no |
 * | `too-busy` | peers sent more than `inboundBytesMax` at once | later, by the peer |
 */
export type SocketErrorCode =
  | "invalid-argument"
  | "address-in-use"
  | "address-unavailable"
  | "unreachable"
  | "refused"
  | "timeout"
  | "aborted"
  | "broken"
  | "closed"
  | "too-busy";

const brand = Symbol.for("@waggle/gossip-swim.SocketError");

/** An error of the sockets. See {@link SocketErrorCode}. */
export class SocketError extends Error {
  override readonly name = "SocketError";
  readonly code: SocketErrorCode;

  constructor(code: SocketErrorCode, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.code = code;
    Object.defineProperty(this, brand, { value: true });
  }
}

/** Returns true for a {@link SocketError}, including one from another copy of this package. */
export function isSocketError(value: unknown): value is SocketError {
  return typeof value === "object" && value !== null && Reflect.get(value, brand) === true;
}

const codes: Readonly<Record<string, SocketErrorCode>> = {
  EADDRINUSE: "address-in-use",
  EADDRNOTAVAIL: "address-unavailable",
  EAFNOSUPPORT: "address-unavailable",
  EACCES: "address-unavailable",
  EINVAL: "address-unavailable",
  ECONNREFUSED: "refused",
  EHOSTUNREACH: "unreachable",
  ENETUNREACH: "unreachable",
  EHOSTDOWN: "unreachable",
  ENETDOWN: "unreachable",
  ENOTFOUND: "unreachable",
  EAI_AGAIN: "unreachable",
  ETIMEDOUT: "timeout",
  ERR_SOCKET_BAD_PORT: "invalid-argument",
};

/** Converts a platform error. Unknown errors become `broken`. */
export function toSocketError(cause: unknown): SocketError {
  if (isSocketError(cause)) return cause;
  const code = cause instanceof Error ? String(Reflect.get(cause, "code")) : "";
  return new SocketError(codes[code] ?? "broken", messageOf(cause), { cause });
}

/**
 * Returns an error's message. If a host name has several addresses, Node reports an AggregateError
 * with one error per address and no message of its own.
 */
function messageOf(cause: unknown): string {
  if (cause instanceof AggregateError) return cause.errors.map(messageOf).join("; ");
  return cause instanceof Error ? cause.message : "the socket failed";
}
