import { type Entropy, systemEntropy } from "./entropy.ts";
import { AUTHORITY_BACKDATING_MS, HOST_VALIDITY_MS } from "./limits.ts";
import { type Authority, openAuthority } from "./x509/authority.ts";
import { createCertifiedKey, parseLeaf } from "./x509/certificate.ts";
import { AUTHORITY_EXTENSIONS, serverExtensions } from "./x509/extensions.ts";
import { encodeName } from "./x509/name.ts";

/** The details of a web server certificate. */
export interface HostCertificate {
  /** The common name of its issuer, or else its organization. */
  readonly issuerName: string;
  /** The serial number in hexadecimal digits. */
  readonly serial: string;
  /** The start of the validity period, in Unix milliseconds. */
  readonly notBeforeMs: number;
  /** The expiry time, in Unix milliseconds. */
  readonly notAfterMs: number;
}

/** Options of {@link issueHostCertificate}. */
export interface HostOptions {
  /** The current time in Unix milliseconds. Default: the system clock. */
  readonly nowMs?: number | undefined;
  /** Default: 90 days. */
  readonly validityMs?: number | undefined;
  /** The source of randomness. Default: the system's. */
  readonly entropy?: Entropy | undefined;
}

/** RFC 5280 gives this date to a certificate that does not expire. */
const NO_EXPIRY_MS = Date.UTC(9999, 11, 31, 23, 59, 59);

/**
 * Creates a CA for web server certificates. It does not expire, because users install it manually.
 * Its dates do not depend on a clock.
 * @param name its common name: at most 64 letters, digits and spaces
 */
export function createHostAuthority(name: string, entropy: Entropy = systemEntropy): Authority {
  const draft = {
    subject: encodeName([["commonName", name]]),
    notBeforeMs: Date.UTC(2000, 0),
    notAfterMs: NO_EXPIRY_MS,
    extensions: AUTHORITY_EXTENSIONS,
  };
  return createCertifiedKey(draft, entropy);
}

/**
 * Creates a key, and a web server's certificate for one or more DNS names and IP addresses. Both
 * are PEM.
 * @throws IdentityError `bad-authority`.
 */
export function issueHostCertificate(
  authority: Authority,
  host: string | readonly string[],
  { nowMs = Date.now(), validityMs = HOST_VALIDITY_MS, entropy = systemEntropy }: HostOptions = {},
): { readonly certificate: string; readonly key: string } {
  const hosts = [host].flat();
  const signer = openAuthority(authority);
  const draft = {
    // A common name has at most 64 characters. Clients read only the alternative name.
    subject: encodeName([["commonName", (hosts[0] ?? "").replaceAll("_", "-").slice(-64)]]),
    notBeforeMs: nowMs - AUTHORITY_BACKDATING_MS,
    notAfterMs: nowMs + validityMs,
    extensions: serverExtensions(hosts),
  };
  return createCertifiedKey(draft, entropy, signer);
}

/**
 * Reads the first certificate of a chain in PEM. Does not check who signed it.
 * @throws IdentityError `bad-certificate`.
 */
export function readHostCertificate(chain: string): HostCertificate {
  const { x509, notBeforeMs, notAfterMs } = parseLeaf(chain);
  // Node returns no text for an empty name.
  const issuer = (x509.issuer as string | undefined) ?? "";
  const [, name = "an unnamed issuer"] =
    /^CN=(.+)$/m.exec(issuer) ?? /^O=(.+)$/m.exec(issuer) ?? [];
  const serial = x509.serialNumber.toLowerCase();
  return { issuerName: name.slice(0, 64), serial: serial.slice(0, 64), notBeforeMs, notAfterMs };
}
