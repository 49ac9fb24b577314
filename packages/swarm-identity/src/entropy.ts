import { type KeyObject, randomBytes, sign } from "node:crypto";
import type { RandomBytes } from "./ids.ts";
import { createKey } from "./x509/private-key.ts";

/**
 * The source of randomness for keys and certificates. Replace it only in a simulation that must
 * repeat exactly: whoever can predict it learns the private keys.
 */
export interface Entropy {
  readonly bytes: RandomBytes;
  /** Creates a private key on the curve P-256. */
  createKey(): KeyObject;
  /** As `sign` of `node:crypto`. */
  sign(hash: string, data: Uint8Array, key: KeyObject): Buffer;
}

/** The default source of randomness, from `node:crypto`. */
export const systemEntropy: Entropy = { bytes: randomBytes, createKey, sign };
