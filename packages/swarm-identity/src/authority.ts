import { type Entropy, systemEntropy } from "./entropy.ts";
import { toBase36 } from "./internal/base36.ts";
import {
  AUTHORITY_BACKDATING_MS,
  AUTHORITY_VALIDITY_LEFT_MIN_MS,
  AUTHORITY_VALIDITY_MS,
  FINGERPRINT_DIGITS,
} from "./limits.ts";
import {
  authorityKeyId,
  badAuthority,
  openAuthority,
  parseAuthority,
  type Authority,
} from "./x509/authority.ts";
import {
  certificateToPem,
  createCertifiedKey,
  sha256,
  signCertificate,
} from "./x509/certificate.ts";
import { AUTHORITY_EXTENSIONS } from "./x509/extensions.ts";
import { encodeName } from "./x509/name.ts";
import { exportKey } from "./x509/private-key.ts";
import { formatTime } from "./x509/time.ts";

export type { Authority };

/** The public details of a certificate authority (CA). */
export interface AuthorityDetails {
  /** The name of the authority in DER. It is the issuer in the certificates that it signs. */
  readonly subject: Uint8Array;
  /** The public key in DER (SPKI). */
  readonly publicKey: Uint8Array;
  /** The start of the validity period, in Unix milliseconds. */
  readonly notBeforeMs: number;
  /** The expiry time, in Unix milliseconds. */
  readonly notAfterMs: number;
}

const NAME = encodeName([["commonName", "swarm-ca"]]);

/**
 * Creates a certificate authority with a new P-256 key, valid for 20 years.
 * @param nowMs milliseconds since 1970; the default is the system's clock
 */
export function createAuthority(
  nowMs: number = Date.now(),
  entropy: Entropy = systemEntropy,
): Authority {
  const draft = {
    subject: NAME,
    notBeforeMs: nowMs - AUTHORITY_BACKDATING_MS,
    notAfterMs: nowMs + AUTHORITY_VALIDITY_MS,
    extensions: AUTHORITY_EXTENSIONS,
  };
  return createCertifiedKey(draft, entropy);
}

/**
 * Checks an authority that was created elsewhere, for example with `openssl`, and returns it in
 * canonical form. Its key is RSA with at least 2048 bits, or ECDSA on P-256, P-384 or P-521; in PEM
 * as PKCS#8, SEC 1 or PKCS#1.
 *
 * Use an authority that signs nothing else: everything that it signs is trusted.
 * @param nowMs milliseconds since 1970; the default is the system's clock
 * @throws IdentityError `bad-authority` with the reason.
 */
export function importAuthority(authority: Authority, nowMs: number = Date.now()): Authority {
  const { certificate, key } = openAuthority(authority);
  if (nowMs < certificate.notBeforeMs) {
    throw badAuthority(`it is valid only from ${formatTime(certificate.notBeforeMs)} on`);
  }
  if (certificate.notAfterMs - nowMs < AUTHORITY_VALIDITY_LEFT_MIN_MS) {
    const end = formatTime(certificate.notAfterMs);
    throw badAuthority(`it expires at ${end}, but must be valid for another year`);
  }
  return { certificate: certificateToPem(certificate), key: exportKey(key) };
}

/**
 * The identifier of an authority for join tokens, 50 digits in base 36: the SHA-256 of its
 * certificate as canonical PEM. So it is the same number as the output of `sha256sum` for the file.
 * @throws IdentityError `bad-authority`.
 */
export function authorityFingerprint(certificate: string): string {
  const hash = Buffer.from(sha256(certificateToPem(parseAuthority(certificate))), "hex");
  return toBase36(hash, FINGERPRINT_DIGITS);
}

/**
 * Reads the certificate of an authority.
 * @throws IdentityError `bad-authority`.
 */
export function readAuthority(certificate: string): AuthorityDetails {
  const { subject, publicKey, notBeforeMs, notAfterMs } = parseAuthority(certificate);
  return { subject, publicKey, notBeforeMs, notAfterMs };
}

/**
 * Cross-signs the certificate of a new CA with the key of the current CA. Members that send the
 * result after their own certificate are also trusted by members that know only the current CA. So
 * the CA can be replaced while some members are down.
 *
 * @returns the cross-signed certificate as PEM, valid as long as the new CA
 * @throws IdentityError `bad-authority`, also if both have the same key: chains with such
 *   certificates fail.
 */
export function crossSignAuthority(
  present: Authority,
  newCertificate: string,
  entropy: Entropy = systemEntropy,
): string {
  const signer = openAuthority(present);
  const successor = parseAuthority(newCertificate);
  if (signer.certificate.publicKey.equals(successor.publicKey)) {
    throw badAuthority("it has the key of the current one; create a new key");
  }
  const keyId = authorityKeyId(successor);
  return signCertificate(
    { ...successor, keyId, extensions: AUTHORITY_EXTENSIONS },
    signer,
    entropy,
  );
}
