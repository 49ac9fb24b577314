import type { KeyObject } from "node:crypto";
import { IdentityError } from "../errors.ts";
import { type Issuer, parseCertificates, type ParsedCertificate } from "./certificate.ts";
import { parsePrivateKey } from "./private-key.ts";
import { algorithmOf } from "./signer.ts";

/**
 * A certificate authority: whoever has its key can create members. Store it where only those who
 * may do that can read it.
 */
export interface Authority {
  /** The root certificate as PEM. It is public, and every member trusts it. */
  readonly certificate: string;
  /** The private key as PEM (PKCS#8), not encrypted. */
  readonly key: string;
}

/**
 * A cache of recently parsed CA certificates. Parsing one costs as much as verifying two
 * certificates.
 */
const recent = new Map<string, ParsedCertificate>();
const RECENT_MAX = 16;

/**
 * A cache of parsed private keys, because parsing costs more than signing. An entry lives only as
 * long as its `Authority`.
 */
const keys = new WeakMap<Authority, { readonly pem: string; readonly key: KeyObject | string }>();

/** Reads certificate and key, to sign with them. */
export function openAuthority(
  authority: Authority,
): Issuer & { readonly certificate: ParsedCertificate } {
  const certificate = parseAuthority(authority.certificate);
  const known = keys.get(authority);
  const key = known?.pem === authority.key ? known.key : parsePrivateKey(authority.key);
  keys.set(authority, { pem: authority.key, key });
  if (typeof key === "string") throw badAuthority(key);
  if (!certificate.x509.checkPrivateKey(key)) {
    throw badAuthority("the key does not belong to the certificate");
  }
  return { certificate, name: certificate.subject, keyId: authorityKeyId(certificate), key };
}

/** Reads and checks the certificate of an authority, except for its dates. */
export function parseAuthority(pem: string): ParsedCertificate {
  const known = recent.get(pem);
  if (known) return known;
  const certificate = readSingleCertificate(pem);
  checkAuthority(certificate);
  const [oldest] = recent.keys();
  if (recent.size >= RECENT_MAX && oldest !== undefined) recent.delete(oldest);
  recent.set(pem, certificate);
  return certificate;
}

/** Returns the identifier that certificates of this authority refer to. */
export function authorityKeyId({ keyId }: ParsedCertificate): Buffer {
  // Without it, OpenSSL confuses authorities of the same name.
  if (!keyId) throw badAuthority("its certificate has no subject key identifier");
  return keyId;
}

export function badAuthority(reason: string): IdentityError {
  return new IdentityError("bad-authority", `the authority cannot be used: ${reason}`);
}

function readSingleCertificate(pem: string): ParsedCertificate {
  try {
    const [certificate, ...others] = parseCertificates(pem);
    if (certificate && others.length === 0) return certificate;
  } catch (error) {
    throw badAuthority(error instanceof IdentityError ? error.message : "it is damaged");
  }
  throw badAuthority("the text has several certificates; pass only that of the root");
}

function checkAuthority(certificate: ParsedCertificate): void {
  const { x509, key, issuer, subject, restriction } = certificate;
  if (!x509.ca) throw badAuthority("its certificate may not sign others (CA:TRUE, keyCertSign)");
  if (!algorithmOf(key)) {
    throw badAuthority("its key is not RSA with 2048 bits or more, P-256, P-384 or P-521");
  }
  if (!issuer.equals(subject) || !x509.verify(key)) {
    throw badAuthority("it is not a root, because another authority signed its certificate");
  }
  if (restriction !== undefined) {
    throw badAuthority(
      `its certificate has ${restriction}, so it could not sign every node or its successor`,
    );
  }
  authorityKeyId(certificate);
}
