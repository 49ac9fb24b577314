import { createCipheriv, createDecipheriv } from "node:crypto";
import type { RingKey } from "./key-ring.ts";
import { NONCE_BYTES } from "./nonce.ts";

/**
 * The version of memberlist's encryption format that this package writes. Version 0 pads to whole
 * blocks; it is only read.
 */
const VERSION = 1;

const HEADER_BYTES = 1 + NONCE_BYTES;
const TAG_BYTES = 16;
const BLOCK_BYTES = 16;
const cipherOptions = { authTagLength: TAG_BYTES } as const;

/** Bytes that encryption adds. */
export const ENCRYPTION_OVERHEAD_BYTES: number = HEADER_BYTES + TAG_BYTES;

interface BoxOptions {
  readonly key: RingKey;
  readonly nonce: Uint8Array;
  /** Data that the receiver must know too. It is authenticated, not sent. */
  readonly additionalData: Uint8Array;
}

/** Encrypts into `target`, from `offset` to its end: `version | nonce | ciphertext | tag`. */
export function encryptPayload(
  target: Buffer,
  offset: number,
  plain: Uint8Array,
  { key, nonce, additionalData }: BoxOptions,
): void {
  const cipher = createCipheriv(key.algorithm, key.secret, nonce, cipherOptions);
  if (additionalData.length > 0) cipher.setAAD(additionalData);
  target[offset] = VERSION;
  target.set(nonce, offset + 1);
  target.set(cipher.update(plain), offset + HEADER_BYTES);
  cipher.final();
  target.set(cipher.getAuthTag(), target.length - TAG_BYTES);
}

/**
 * Decrypts a payload by trying each key. Returns undefined if none works, or if the content is
 * empty or has bad padding.
 */
export function decryptPayload(
  box: Uint8Array,
  keys: readonly RingKey[],
  additionalData: Uint8Array,
): Uint8Array | undefined {
  const version = box[0];
  if (version === undefined || version > VERSION || box.length <= ENCRYPTION_OVERHEAD_BYTES) {
    return undefined;
  }
  for (const key of keys) {
    const plain = decrypt(box, key, additionalData);
    if (plain !== undefined) return version === 0 ? withoutPadding(plain) : plain;
  }
  return undefined;
}

function decrypt(
  box: Uint8Array,
  { algorithm, secret }: RingKey,
  additionalData: Uint8Array,
): Uint8Array | undefined {
  const nonce = box.subarray(1, HEADER_BYTES);
  const decipher = createDecipheriv(algorithm, secret, nonce, cipherOptions);
  decipher.setAuthTag(box.subarray(box.length - TAG_BYTES));
  if (additionalData.length > 0) decipher.setAAD(additionalData);
  const plain = decipher.update(box.subarray(HEADER_BYTES, box.length - TAG_BYTES));
  try {
    decipher.final();
    return plain;
  } catch {
    return undefined;
  }
}

/**
 * Validates and strips the padding. The tag does not authenticate the version byte, so a tampered
 * version must fail here.
 */
function withoutPadding(plain: Uint8Array): Uint8Array | undefined {
  const padding = plain.at(-1) ?? 0;
  const end = plain.length - padding;
  const isPadded = padding >= 1 && padding <= BLOCK_BYTES && end >= 1;
  if (!isPadded || plain.length % BLOCK_BYTES !== 0) return undefined;
  return plain.subarray(end).every((byte) => byte === padding) ? plain.subarray(0, end) : undefined;
}
