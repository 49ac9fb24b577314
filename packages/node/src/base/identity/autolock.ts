import { randomBytes } from "node:crypto";
import { decrypt, encrypt, NONCE_BYTES } from "../cipher.ts";
import { NodeError } from "../errors.ts";

const PREFIX = "SWMKEY-1-";

/** The error message for a locked swarm. It matches Docker's, because scripts compare it. */
export const LOCKED =
  'Swarm is encrypted and needs to be unlocked before it can be used. Please use "docker swarm unlock" to unlock it.';

/** Formats a key in base64 for users, as Docker does. */
export function formatUnlockKey(key: string): string {
  return PREFIX + key.replace(/=+$/, "");
}

/**
 * Returns the key in base64. Ignores spaces and quotes around it.
 * @throws NodeError `invalid-argument`
 */
export function parseUnlockKey(text: string): string {
  const [, digits] = /^["']?SWMKEY-1-([A-Za-z0-9+/]{43})=?["']?$/.exec(text.trim()) ?? [];
  if (digits !== undefined) return `${digits}=`;
  throw new NodeError(
    "invalid-argument",
    `invalid key string: an unlock key is ${PREFIX} and 43 more characters. "docker swarm unlock-key" prints it on a running manager.`,
  );
}

/** Encrypts a text with the unlock key. Returns base64. */
export function encryptWithUnlockKey(text: string, key: string): string {
  const nonce = randomBytes(NONCE_BYTES);
  const sealed = encrypt(Buffer.from(text), Buffer.from(key, "base64"), nonce);
  return Buffer.concat([nonce, sealed]).toString("base64");
}

/**
 * Decrypts a text with the unlock key.
 * @throws NodeError `wrong-key`
 */
export function decryptWithUnlockKey(locked: string, key: string): string {
  const bytes = Buffer.from(locked, "base64");
  const nonce = bytes.subarray(0, NONCE_BYTES);
  const plain = decrypt(bytes.subarray(NONCE_BYTES), Buffer.from(key, "base64"), nonce);
  if (plain !== undefined) return plain.toString("utf8");
  throw new NodeError(
    "wrong-key",
    'swarm could not be unlocked: invalid key provided. "docker swarm unlock-key" prints the key on a running manager. If' +
      " the key was rotated while this manager was down, use the former one.",
  );
}
