import type { X509Certificate } from "node:crypto";
import { systemEntropy } from "./entropy.ts";
import { AUTHORITY_VALIDITY_MS, NODE_BACKDATING_MS } from "./limits.ts";
import { createCertifiedKey, sha256 } from "./x509/certificate.ts";
import { nodeExtensions } from "./x509/extensions.ts";
import { encodeName } from "./x509/name.ts";

/** A certificate and its private key, both as PEM. */
export interface CertifiedKey {
  readonly certificate: string;
  readonly key: string;
}

const NAME = "swarm-user";

/**
 * Creates a key for a user, with a self-signed certificate for TLS clients. Servers know the user
 * by {@link keyHashOf}.
 */
export function createUserKey(nowMs: number = Date.now()): CertifiedKey {
  const draft = {
    subject: encodeName([["commonName", NAME]]),
    notBeforeMs: nowMs - NODE_BACKDATING_MS,
    notAfterMs: nowMs + AUTHORITY_VALIDITY_MS,
    extensions: nodeExtensions([NAME]),
  };
  return createCertifiedKey(draft, systemEntropy);
}

/** The SHA-256 of a certificate's public key in DER (SPKI), in hexadecimal digits. */
export function keyHashOf({ publicKey }: X509Certificate): string {
  return sha256(publicKey.export({ type: "spki", format: "der" }));
}
