import { createCipheriv, createDecipheriv } from "node:crypto";

const CIPHER = "aes-256-gcm";
const TAG_BYTES = 16;
export const NONCE_BYTES = 12;

/**
 * Returns the encrypted bytes, followed by their tag. The tag covers `extra` too. Never use a nonce
 * twice with one key.
 */
export function encrypt(plain: Uint8Array, key: Buffer, nonce: Buffer, extra?: Buffer): Buffer {
  return Buffer.concat(encryptToPieces(plain, key, nonce, extra));
}

/** Like {@link encrypt}, but leaves it to the caller to join the result. */
export function encryptToPieces(
  plain: Uint8Array,
  key: Buffer,
  nonce: Buffer,
  extra?: Buffer,
): Buffer[] {
  const cipher = createCipheriv(CIPHER, key, nonce);
  if (extra !== undefined) cipher.setAAD(extra);
  return [cipher.update(plain), cipher.final(), cipher.getAuthTag()];
}

/**
 * Decrypts the output of `encrypt`. Returns `undefined` if the key or the nonce is wrong, or the
 * bytes were changed.
 */
export function decrypt(
  sealed: Buffer,
  key: Buffer,
  nonce: Buffer,
  extra?: Buffer,
): Buffer | undefined {
  try {
    const decipher = createDecipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
    if (extra !== undefined) decipher.setAAD(extra);
    decipher.setAuthTag(sealed.subarray(-TAG_BYTES));
    const plain = decipher.update(sealed.subarray(0, -TAG_BYTES));
    // In this mode, it only checks the tag.
    decipher.final();
    return plain;
  } catch {
    return undefined;
  }
}
