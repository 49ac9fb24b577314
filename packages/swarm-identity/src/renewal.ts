import { NODE_BACKDATING_MS } from "./limits.ts";
import type { NodeCertificate } from "./node-certificate.ts";

const EARLIEST = 0.5;
const LATEST = 0.8;

/**
 * Returns when to renew a certificate: at a random moment between 50 % and 80 % of its validity, so
 * that nodes do not all renew simultaneously. Choose the moment once per certificate, and compare
 * it with the clock every minute: a timer is wrong after the machine slept, and `setTimeout` fires
 * immediately for more than 24.8 days.
 * @param random from 0 to 1, for example `Math.random()`
 * @returns milliseconds since 1970
 */
export function renewalTime(
  { notBeforeMs, notAfterMs }: Pick<NodeCertificate, "notBeforeMs" | "notAfterMs">,
  random: number,
): number {
  // Certificates are backdated. Counted from the backdated start, a one-hour certificate would be
  // due immediately.
  const issuedMs = notBeforeMs + Math.min(NODE_BACKDATING_MS, (notAfterMs - notBeforeMs) / 2);
  const share = EARLIEST + random * (LATEST - EARLIEST);
  return Math.round(issuedMs + share * (notAfterMs - issuedMs));
}
