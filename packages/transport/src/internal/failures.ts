import type { Address } from "../address.ts";
import { TransportError } from "../errors.ts";

// Errors that are the same in all transports.

export function invalid(message: string, cause?: unknown): TransportError {
  return new TransportError("invalid-argument", message, { cause });
}

export function connectionClosed(address: Address): TransportError {
  return new TransportError("closed", "the connection is closed", { address });
}

export function connectionBroke(address: Address): TransportError {
  const message = "the connection broke: the peer did not close it";
  return new TransportError("broken", message, { address });
}

export function dialAborted(signal: AbortSignal | undefined, address?: Address): TransportError {
  const details = { cause: signal?.reason as unknown, ...(address && { address }) };
  return new TransportError("aborted", "the dial was aborted", details);
}

/**
 * A peer that closes the connection during the handshake has refused it: it is at a limit, or
 * shutting down.
 */
export function handshakeRefused(address: Address, cause?: unknown): TransportError {
  const message = "the peer closed the connection during the handshake";
  return new TransportError("refused", message, { address, cause, isHandshakeCutOff: true });
}
