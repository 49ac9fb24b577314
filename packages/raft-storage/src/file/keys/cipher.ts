import {
  createCipheriv,
  createDecipheriv,
  createSecretKey,
  hkdfSync,
  type KeyObject,
} from "node:crypto";

/** Bytes that encryption adds to a piece. */
export const AUTH_TAG_BYTES = 16;
/** Bytes of the random salt for deriving a file's key. */
export const KEY_SALT_BYTES = 16;

/**
 * Identifies a piece (a separately encrypted chunk) of a file. It must be unique within the file.
 */
export interface CipherChunkId {
  /** 1 for the final piece of a file whose end is marked, otherwise 0. */
  readonly kind: 0 | 1;
  readonly counter: number;
}

/**
 * Encrypts the pieces of one file with AES-256-GCM.
 *
 * Each file has its own key. It is derived (HKDF-SHA-256) from the data key, 16 random bytes and
 * the file's header. So no two files share a key, and a modified header makes decryption fail. The
 * nonce is a counter of the pieces. It never repeats for a key: only one process writes a file,
 * from its beginning (a reopened store starts a new segment), and the counter increases even if a
 * write fails.
 */
export class FileCipher {
  readonly #key: KeyObject;

  constructor(dataKey: Uint8Array, salt: Uint8Array, header: Uint8Array) {
    // With a key as bytes, Node 24 takes ten times longer to create a cipher.
    this.#key = createSecretKey(new Uint8Array(hkdfSync("sha256", dataKey, salt, header, 32)));
  }

  /**
   * Encrypts a piece; the result is {@link AUTH_TAG_BYTES} longer. `additionalData` is
   * authenticated data, which must be the same for {@link open}.
   */
  seal(piece: CipherChunkId, additionalData: Uint8Array, plain: Uint8Array): Uint8Array {
    const cipher = createCipheriv("aes-256-gcm", this.#key, nonceOf(piece));
    cipher.setAAD(additionalData);
    const sealed = new Uint8Array(plain.byteLength + AUTH_TAG_BYTES);
    sealed.set(cipher.update(plain));
    cipher.final();
    sealed.set(cipher.getAuthTag(), plain.byteLength);
    return sealed;
  }

  /** Decrypts a piece. Returns undefined if it was modified. */
  open(
    piece: CipherChunkId,
    additionalData: Uint8Array,
    sealed: Uint8Array,
  ): Uint8Array | undefined {
    if (sealed.byteLength < AUTH_TAG_BYTES) return undefined;
    const decipher = createDecipheriv("aes-256-gcm", this.#key, nonceOf(piece), {
      authTagLength: AUTH_TAG_BYTES,
    });
    decipher.setAAD(additionalData);
    decipher.setAuthTag(sealed.subarray(-AUTH_TAG_BYTES));
    const plain = decipher.update(sealed.subarray(0, -AUTH_TAG_BYTES));
    try {
      decipher.final();
    } catch {
      return undefined;
    }
    return new Uint8Array(plain.buffer, plain.byteOffset, plain.byteLength);
  }
}

function nonceOf({ kind, counter }: CipherChunkId): Uint8Array {
  const nonce = new Uint8Array(12);
  nonce[0] = kind;
  new DataView(nonce.buffer).setBigUint64(4, BigInt(counter), true);
  return nonce;
}
