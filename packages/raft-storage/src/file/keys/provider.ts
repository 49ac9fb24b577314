import { createCipheriv, createDecipheriv, randomBytes } from "node:crypto";
import { invalid, RaftStoreError } from "../../errors.ts";

/** A data key as it is stored: encrypted with a key that is kept elsewhere. */
export interface WrappedKey {
  /** Id of the encrypting key, 1 to 256 bytes in UTF-8. */
  readonly keyId: string;
  /** At most 4 096 bytes. */
  readonly bytes: Uint8Array;
}

/**
 * Encrypts the data keys of a store, with keys from a file in another place, a device or a key
 * service. If it throws, the call of the store is rejected.
 */
export interface KeyProvider {
  /** Encrypts a data key of 32 bytes with the current key. */
  wrap(dataKey: Uint8Array): Promise<WrappedKey>;
  /**
   * Decrypts the result of {@link KeyProvider.wrap}, including earlier ones. Must throw for a wrong
   * key, never return wrong data.
   */
  unwrap(wrapped: WrappedKey): Promise<Uint8Array>;
}

/** Keys of 32 bytes, by id. */
export interface HeldKeys {
  /** Id of the key for new data keys. */
  readonly current: string;
  readonly keys: Readonly<Record<string, Uint8Array>>;
}

const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const KEY_BYTES = 32;

/**
 * Creates a provider that uses AES-256-GCM with the given keys. `held` is called each time, so you
 * can add a key while the store is open. Random nonces are safe here, because a key encrypts only a
 * few data keys.
 */
export function createKeyProvider(held: () => HeldKeys): KeyProvider {
  const keyOf = (id: string): Uint8Array => {
    const { keys } = held();
    const key = Object.hasOwn(keys, id) ? keys[id] : undefined;
    if (key === undefined) throw new RaftStoreError("wrong-key", `key '${id}' is missing`);
    if (key.byteLength === KEY_BYTES) return key;
    throw invalid(`key '${id}' has ${key.byteLength} bytes, not 32`);
  };
  return {
    wrap: async (dataKey) => {
      await Promise.resolve();
      const keyId = held().current;
      const nonce = randomBytes(NONCE_BYTES);
      const cipher = createCipheriv("aes-256-gcm", keyOf(keyId), nonce);
      const sealed = Buffer.concat([cipher.update(dataKey), cipher.final()]);
      const bytes = new Uint8Array(Buffer.concat([nonce, sealed, cipher.getAuthTag()]));
      return { keyId, bytes };
    },
    unwrap: async ({ keyId, bytes }) => {
      await Promise.resolve();
      const decipher = createDecipheriv(
        "aes-256-gcm",
        keyOf(keyId),
        bytes.subarray(0, NONCE_BYTES),
        {
          authTagLength: TAG_BYTES,
        },
      );
      decipher.setAuthTag(bytes.subarray(-TAG_BYTES));
      try {
        const opened = decipher.update(bytes.subarray(NONCE_BYTES, -TAG_BYTES));
        return new Uint8Array(Buffer.concat([opened, decipher.final()]));
      } catch (cause) {
        throw new RaftStoreError(
          "wrong-key",
          `key '${keyId}' does not decrypt the data key; it may have been replaced`,
          { cause },
        );
      }
    },
  };
}
