import { createPublicKey } from "node:crypto";
import { type Entropy, systemEntropy } from "./entropy.ts";
import { AUTHORITY_BACKDATING_MS, HOST_VALIDITY_MS } from "./limits.ts";
import { type Authority, authorityKeyId, openAuthority } from "./x509/authority.ts";
import { badCertificate, parseCertificates, signCertificate } from "./x509/certificate.ts";
import type { ParsedCertificate } from "./x509/certificate.ts";
import { authorityExtensions, keyIdOf, serverExtensions } from "./x509/extensions.ts";
import { encodeName } from "./x509/name.ts";
import { exportKey } from "./x509/private-key.ts";

/** What a web server's certificate says. */
export interface HostCertificate {
  /** The common name of its issuer, or else its organization. */
  readonly issuerName: string;
  /** In hexadecimal digits. */
  readonly serial: string;
  /** Milliseconds since 1970. */
  readonly notBeforeMs: number;
  /** Milliseconds since 1970. */
  readonly notAfterMs: number;
}

/** Options of {@link issueHostCertificate}. */
export interface HostOptions {
  /** Milliseconds since 1970. Default: the system's clock. */
  readonly nowMs?: number | undefined;
  /** Default: 90 days. */
  readonly validityMs?: number | undefined;
  /** Default: that of the system. */
  readonly entropy?: Entropy | undefined;
}

/** RFC 5280 gives this date to a certificate that does not expire. */
const NO_END_MS = Date.UTC(9999, 11, 31, 23, 59, 59);

/**
 * Creates an authority for web servers. It does not expire, because users install it by hand. Its dates do not depend on a clock.
 * @param name its common name: at most 64 letters, digits and spaces
 */
export function createHostAuthority(name: string, entropy: Entropy = systemEntropy): Authority {
  const key = entropy.createKey();
  const publicKey = createPublicKey(key).export({ type: "spki", format: "der" });
  const subject = encodeName([["commonName", name]]);
  const fields = {
    issuer: subject,
    subject,
    publicKey,
    notBeforeMs: Date.UTC(2000, 0),
    notAfterMs: NO_END_MS,
  };
  const keyId = keyIdOf(publicKey);
  const certificate = signCertificate(fields, authorityExtensions(keyId, keyId), key, entropy);
  return { certificate, key: exportKey(key) };
}

/**
 * Creates a key, and a web server's certificate for one or more DNS names and IP addresses. Both are PEM.
 * @throws IdentityError `bad-authority`.
 */
export function issueHostCertificate(
  authority: Authority,
  host: string | readonly string[],
  { nowMs = Date.now(), validityMs = HOST_VALIDITY_MS, entropy = systemEntropy }: HostOptions = {},
): { readonly certificate: string; readonly key: string } {
  const hosts = [host].flat();
  const signer = openAuthority(authority);
  const key = entropy.createKey();
  const publicKey = createPublicKey(key).export({ type: "spki", format: "der" });
  const fields = {
    issuer: signer.certificate.subject,
    // A common name has at most 64 characters. Clients read only the alternative name.
    subject: encodeName([["commonName", (hosts[0] ?? "").replaceAll("_", "-").slice(-64)]]),
    publicKey,
    notBeforeMs: nowMs - AUTHORITY_BACKDATING_MS,
    notAfterMs: nowMs + validityMs,
  };
  const extensions = serverExtensions(
    keyIdOf(publicKey),
    authorityKeyId(signer.certificate),
    hosts,
  );
  return {
    certificate: signCertificate(fields, extensions, signer.key, entropy),
    key: exportKey(key),
  };
}

/**
 * Reads the first certificate of a chain in PEM. Does not check who signed it.
 * @throws IdentityError `bad-certificate`.
 */
export function readHostCertificate(chain: string): HostCertificate {
  const { x509, notBeforeMs, notAfterMs } = firstOf(chain);
  // Node returns no text for an empty name.
  const issuer = (x509.issuer as string | undefined) ?? "";
  const [, name = "an unnamed issuer"] =
    /^CN=(.+)$/m.exec(issuer) ?? /^O=(.+)$/m.exec(issuer) ?? [];
  const serial = x509.serialNumber.toLowerCase();
  return { issuerName: name.slice(0, 64), serial: serial.slice(0, 64), notBeforeMs, notAfterMs };
}

/** @throws IdentityError `bad-certificate`. */
export function firstOf(chain: string): ParsedCertificate {
  const [first] = parseCertificates(chain);
  if (first === undefined) throw badCertificate("it is missing");
  return first;
}
