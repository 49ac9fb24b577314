import type { X509Certificate } from "node:crypto";
import { CHAIN_LENGTH_MAX } from "./limits.ts";

/**
 * Why a certificate is not accepted.
 *
 * - `missing`: the peer showed none.
 * - `untrusted`: it does not lead to a trusted root, or is not for this use.
 * - `expired`, `not-yet-valid`: it leads to a trusted root, and only the time is wrong.
 */
export type CertificateProblem = "missing" | "untrusted" | "expired" | "not-yet-valid";

/**
 * Checks signatures first, then dates. OpenSSL reports the last error that it found, which is the
 * date: it says "expired" for an expired certificate of a foreign CA, too.
 *
 * @param chain The certificate, followed by its issuers.
 */
export function checkChain(
  chain: readonly X509Certificate[],
  roots: readonly X509Certificate[],
  nowMs: number = Date.now(),
): CertificateProblem | undefined {
  if (chain.length === 0) return "missing";
  let problem: CertificateProblem | undefined;
  for (const [at, certificate] of chain.slice(0, CHAIN_LENGTH_MAX).entries()) {
    const previous = chain[at - 1];
    if (previous !== undefined && !isIssuer(certificate, previous)) return "untrusted";
    problem ??= checkDates(certificate, nowMs);
    const root = roots.find((each) => isIssuer(each, certificate));
    if (root !== undefined) return problem ?? checkDates(root, nowMs);
  }
  return "untrusted";
}

/** Whether the CA `issuer` has signed the certificate. */
export function isIssuer(issuer: X509Certificate, certificate: X509Certificate): boolean {
  return issuer.ca && certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
}

function checkDates(certificate: X509Certificate, nowMs: number): CertificateProblem | undefined {
  if (nowMs < Date.parse(certificate.validFrom)) return "not-yet-valid";
  return nowMs > Date.parse(certificate.validTo) ? "expired" : undefined;
}
