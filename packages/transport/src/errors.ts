import type { Address } from "./address.ts";

/**
 * Codes of {@link TransportError}.
 *
 * | code | cause | state afterwards | retry |
 * |---|---|---|---|
 * | `frame-too-large` | the caller, or a peer with a larger limit | on send: unchanged; on receipt: the connection is dropped | no: split the frame |
 * | `datagram-too-large` | the caller | nothing was sent | no: split the data |
 * | `closed` | the connection was closed, here or by the peer | the frame was not sent | on a new connection |
 * | `queue-full` | a caller that does not await `send` | the frame was not sent; the connection stays open | after earlier sends have resolved |
 * | `refused` | no listener, a listener at its limit, or one that does not accept this node: see `reason` | unchanged | later |
 * | `unreachable` | the network, or a name that does not resolve | unchanged | later |
 * | `timeout` | a slow or dead peer | the connection is dropped; sent frames may or may not have arrived | on a new connection |
 * | `aborted` | the caller's signal, or `destroy()` without a reason | the connection is dropped | any time |
 * | `unauthenticated` | a peer without the right key or certificate, or modified data | the connection is dropped | no: check keys or certificates |
 * | `protocol` | the peer uses another protocol | the connection is dropped | no |
 * | `address-in-use` | another listener or socket uses the port | unchanged | with another port |
 * | `address-unavailable` | this machine does not have the local address, or may not use it | unchanged | with another address |
 * | `broken` | the network failed, or the peer died | the connection is gone; sent frames may or may not have arrived | on a new connection |
 * | `invalid-argument` | the caller | unchanged | no |
 */
export type TransportErrorCode =
  | "frame-too-large"
  | "datagram-too-large"
  | "closed"
  | "queue-full"
  | "refused"
  | "unreachable"
  | "timeout"
  | "aborted"
  | "unauthenticated"
  | "protocol"
  | "address-in-use"
  | "address-unavailable"
  | "broken"
  | "invalid-argument";

/** Additional fields of a {@link TransportError}. */
export interface TransportErrorDetails {
  /** The peer's address, or the local one for errors of `listen` and `bind`. */
  readonly address?: Address;
  /** The exceeded limit. */
  readonly limit?: number;
  /** The actual value, in the unit of `limit`. */
  readonly actual?: number;
  /**
   * A machine-readable detail that refines the code, without spaces. Over TLS, it is a problem of
   * the certificate, such as `expired`, or what the peer's application gave as its reason.
   */
  readonly reason?: string;
  /**
   * With `refused`: something listens at the address, but has closed the connection during the
   * handshake.
   */
  readonly isHandshakeCutOff?: boolean;
  /**
   * With the reason `busy`: the milliseconds after which the listener expects to have room. It is
   * not authenticated, and at most 8,000.
   */
  readonly retryAfterMs?: number;
  /** The original error. */
  readonly cause?: unknown;
}

const brand = Symbol.for("@waggle/transport.TransportError");

/** The error class of this package. {@link TransportErrorCode} describes the codes. */
export class TransportError extends Error {
  override readonly name = "TransportError";
  readonly code: TransportErrorCode;
  readonly address: Address | undefined;
  readonly limit: number | undefined;
  readonly actual: number | undefined;
  readonly reason: string | undefined;
  readonly isHandshakeCutOff?: boolean | undefined;
  readonly retryAfterMs?: number | undefined;

  constructor(code: TransportErrorCode, message: string, details: TransportErrorDetails = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.code = code;
    this.address = details.address;
    this.limit = details.limit;
    this.actual = details.actual;
    this.reason = details.reason;
    this.isHandshakeCutOff = details.isHandshakeCutOff;
    this.retryAfterMs = details.retryAfterMs;
    Object.defineProperty(this, brand, { value: true });
  }
}

/** Returns true for a {@link TransportError}, including one from another copy of this package. */
export function isTransportError(value: unknown): value is TransportError {
  return typeof value === "object" && value !== null && Reflect.get(value, brand) === true;
}
