// What dialer and listener tell each other before the TLS handshake. Nothing of it is
// authenticated.
//
// The dialer offers a second ALPN name, which no listener selects. The listener turns a dialer away
// with a fatal TLS alert, whose number stands for the time until the next attempt.
import type { Address } from "../address.ts";
import { TransportError } from "../errors.ts";

/** How soon a listener with many dialers serves this one. */
export type DialPriority = "high" | "low";

export const PRIORITY_NAMES: Readonly<Record<DialPriority, string>> = {
  high: "waggle-priority/high",
  low: "waggle-priority/low",
};

/**
 * The alerts for a retry after 1, 2, 4 and 8 s. TLS 1.3 has retired them, so no handshake sends
 * them. Unassigned numbers would not do, because Node reports them as a reset.
 */
const RETRY_ALERTS = [
  { number: 21, codeSuffix: "_ALERT_DECRYPTION_FAILED" },
  { number: 30, codeSuffix: "_ALERT_DECOMPRESSION_FAILURE" },
  { number: 41, codeSuffix: "_ALERT_NO_CERTIFICATE" },
  { number: 60, codeSuffix: "_ALERT_EXPORT_RESTRICTION" },
];
/** A TLS record with a fatal alert, without the alert's number. */
const ALERT_HEADER = [21, 3, 3, 0, 2, 2];

/** Returns the priority in the first bytes of a ClientHello, if it has one. */
export function priorityIn(clientHello: Buffer): DialPriority | undefined {
  if (clientHello.includes(PRIORITY_NAMES.low)) return "low";
  return clientHello.includes(PRIORITY_NAMES.high) ? "high" : undefined;
}

/** The error of a dial that the listener has turned away. */
export function busyError(retryAfterMs: number, address?: Address): TransportError {
  const details = { reason: "busy", retryAfterMs, ...(address && { address }) };
  return new TransportError("refused", "the peer is busy, or not ready yet", details);
}

/** Encodes a time from 1 to 8 s, which it rounds up. */
export function encodeRetryAlert(retryAfterMs: number): Uint8Array {
  const at = Math.ceil(Math.log2(retryAfterMs / 1_000));
  return Uint8Array.of(...ALERT_HEADER, RETRY_ALERTS[at]?.number ?? 0);
}

/** Returns the time of the alert that has caused this error, if it is one of those. */
export function retryAfterMsIn({ cause }: Error): number | undefined {
  const code = cause instanceof Error && "code" in cause ? String(cause.code) : "";
  const at = RETRY_ALERTS.findIndex(({ codeSuffix }) => code.endsWith(codeSuffix));
  return at < 0 ? undefined : 1_000 * 2 ** at;
}
