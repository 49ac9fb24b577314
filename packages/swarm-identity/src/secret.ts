import { hkdfSync, randomBytes, timingSafeEqual } from "node:crypto";
import { IdentityError } from "./errors.ts";
import { toBase36 } from "./internal/base36.ts";
import { FINGERPRINT_DIGITS, PURPOSE_LENGTH_MAX, SECRET_BYTES } from "./limits.ts";

/**
 * What a derived key is used for. Waggle itself uses `manager` (between managers), `node` (from any
 * node to a manager) and `gossip`. Other purposes consist of lower-case letters, digits and dashes,
 * at most 64.
 */
export type KeyPurpose = "manager" | "node" | "gossip" | (string & {});

const purposePattern = /^[a-z0-9-]+$/;

/** Creates the secret of a new swarm: 32 random bytes. Anyone who has it controls the swarm. */
export function createSwarmSecret(): Uint8Array {
  return new Uint8Array(randomBytes(SECRET_BYTES));
}

/**
 * Derives the key for one purpose: HKDF-SHA-256 of the secret, without salt, info
 * `waggle swarm/1 key <purpose>`. A derived key reveals nothing about the secret or other keys.
 * @throws IdentityError `bad-secret`.
 */
export function deriveKey(secret: Uint8Array, purpose: KeyPurpose): Uint8Array {
  if (!purposePattern.test(purpose) || purpose.length > PURPOSE_LENGTH_MAX) {
    throw new IdentityError(
      "bad-secret",
      `a purpose has 1 to ${PURPOSE_LENGTH_MAX} lower-case letters, digits or dashes`,
    );
  }
  return derive(secret, `waggle swarm/1 key ${purpose}`);
}

/**
 * The public identifier of a swarm, 50 digits in base 36: HKDF-SHA-256 of its secret, without salt,
 * info `waggle swarm/1 fingerprint`. It is not confidential.
 * @throws IdentityError `bad-secret`.
 */
export function swarmFingerprint(secret: Uint8Array): string {
  return toBase36(derive(secret, "waggle swarm/1 fingerprint"), FINGERPRINT_DIGITS);
}

/** Compares two secrets in constant time. */
export function equalSecrets(left: Uint8Array, right: Uint8Array): boolean {
  return left.length === right.length && timingSafeEqual(left, right);
}

function derive(secret: Uint8Array, info: string): Uint8Array {
  if (secret.length !== SECRET_BYTES) {
    throw new IdentityError(
      "bad-secret",
      `the secret of a swarm has ${SECRET_BYTES} bytes, not ${secret.length}`,
    );
  }
  return hkdf(secret, info);
}

/** HKDF-SHA-256 without salt. */
export function hkdf(secret: Uint8Array, info: string): Uint8Array {
  return new Uint8Array(hkdfSync("sha256", secret, new Uint8Array(0), info, SECRET_BYTES));
}
