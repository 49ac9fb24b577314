import type { NodeRole, Root } from "@waggle/swarm-state";

/** A certificate and its private key, both as PEM. */
export interface CertificateAndKey {
  readonly certificate: string;
  readonly key: string;
}

/** A root with its private key as PEM. */
export interface RootAndKey {
  readonly root: Root;
  readonly key: string;
}

/** What a new certificate says about its node. */
export interface CertificateSubject {
  readonly clusterId: string;
  readonly nodeId: string;
  readonly role: NodeRole;
  readonly validityMs: number;
}

/** A new certificate of a node. */
export interface SignedCertificate {
  /** As PEM. */
  readonly certificate: string;
  /** SHA-256 of the public key, in hexadecimal digits. */
  readonly keyHash: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/**
 * The cryptography of the swarm's certificate authority. `@waggle/swarm-identity` has the functions
 * for it. Methods throw ControlError `invalid-argument` for input that they cannot use.
 */
export interface CryptoPort {
  createRoot(): RootAndKey;
  /** Checks a user's root, and returns it in canonical form. */
  importRoot(given: CertificateAndKey): RootAndKey;
  /** Signs the certificate of the next root with the current one. Returns PEM. */
  crossSign(present: CertificateAndKey, next: string): string;
  /** Signs a certificate for the key in `request` (PKCS#10 as PEM). */
  sign(signer: CertificateAndKey, request: string, subject: CertificateSubject): SignedCertificate;
  /** Returns 32 random bytes in base64. */
  createSecret(): string;
}
