import { createSecretKey, type CipherGCMTypes, type KeyObject } from "node:crypto";
import { isUint8Array } from "node:util/types";
import { SecurityError } from "./errors.ts";
import { ringKeysMax } from "./limits.ts";

/**
 * A key of 16, 24 or 32 bytes, or its base64 text as printed by `serf keygen` and `consul keygen`.
 */
export type KeyInput = Uint8Array | string;

/** A key for the cipher. Its bytes are not shown when it is printed. */
export interface RingKey {
  readonly secret: KeyObject;
  readonly algorithm: CipherGCMTypes;
}

/**
 * The keys of a cluster. The primary key encrypts; all keys decrypt. A change applies from the next
 * packet. To replace a key without an interruption, do each step on all nodes before the next one:
 * `add` the new key, `use` it, `remove` the old one.
 */
export interface KeyRing {
  /** All keys, the primary one first. Each change creates a new array. */
  readonly keys: readonly RingKey[];
  /** All keys in base64, the primary one first. The same format as Serf's keyring file. */
  list(): string[];
  /**
   * Adds a key for decryption. Does nothing if it is already in the ring.
   * @throws SecurityError `invalid-argument`, `too-many-keys`
   */
  add(key: KeyInput): void;
  /**
   * Makes a key of the ring the primary key.
   * @throws SecurityError `invalid-argument`, `unknown-key`
   */
  use(key: KeyInput): void;
  /**
   * Removes a key. Does nothing if it is not in the ring.
   * @throws SecurityError `invalid-argument`, `primary-key`
   */
  remove(key: KeyInput): void;
}

/**
 * Creates a key ring. The first key is the primary one; at least one is required.
 * @throws SecurityError `invalid-argument`, `too-many-keys`
 */
export function createKeyRing(keys: readonly KeyInput[]): KeyRing {
  if (typeof keys !== "object" || isUint8Array(keys)) {
    throw new SecurityError("invalid-argument", "createKeyRing needs an array of keys");
  }
  if (keys.length === 0) {
    throw new SecurityError("invalid-argument", "a key ring needs at least one key");
  }
  const ring = new Ring();
  for (const key of keys) ring.add(key);
  return ring;
}

const algorithms: Readonly<Record<number, CipherGCMTypes>> = {
  16: "aes-128-gcm",
  24: "aes-192-gcm",
  32: "aes-256-gcm",
};

class Ring implements KeyRing {
  #keys: readonly RingKey[] = [];

  get keys(): readonly RingKey[] {
    return this.#keys;
  }

  list(): string[] {
    return this.#keys.map(({ secret }) => secret.export().toString("base64"));
  }

  add(input: KeyInput): void {
    const key = toRingKey(input);
    if (this.#keys.some((other) => isSameKey(other, key))) return;
    if (this.#keys.length >= ringKeysMax) {
      throw new SecurityError("too-many-keys", `a ring holds at most ${ringKeysMax} keys`);
    }
    this.#keys = [...this.#keys, key];
  }

  use(input: KeyInput): void {
    const key = toRingKey(input);
    const others = this.#keys.filter((other) => !isSameKey(other, key));
    if (others.length === this.#keys.length) {
      throw new SecurityError("unknown-key", "the key is not in the ring; add it first");
    }
    this.#keys = [key, ...others];
  }

  remove(input: KeyInput): void {
    const key = toRingKey(input);
    if (this.#keys.findIndex((other) => isSameKey(other, key)) === 0) {
      throw new SecurityError(
        "primary-key",
        "the primary key cannot be removed; make another key primary first",
      );
    }
    this.#keys = this.#keys.filter((other) => !isSameKey(other, key));
  }
}

function isSameKey(a: RingKey, b: RingKey): boolean {
  return a.secret.equals(b.secret);
}

function toRingKey(input: KeyInput): RingKey {
  const bytes = typeof input === "string" ? fromBase64(input) : input;
  if (!isUint8Array(bytes)) {
    throw new SecurityError(
      "invalid-argument",
      "a key must be a Uint8Array, or a string in base64",
    );
  }
  const algorithm = algorithms[bytes.length];
  if (algorithm === undefined) {
    throw new SecurityError(
      "invalid-argument",
      `a key has 16, 24 or 32 bytes, not ${bytes.length}`,
    );
  }
  return { secret: createSecretKey(bytes), algorithm };
}

/** Decodes a base64 key. Ignores line breaks, because keys are often read from files. */
function fromBase64(text: string): Uint8Array {
  const letters = text.replace(/[\r\n]/g, "");
  if (letters.length % 4 !== 0 || !/^[A-Za-z\d+/]*={0,2}$/.test(letters)) {
    throw new SecurityError("invalid-argument", "the key is not valid base64");
  }
  return Buffer.from(letters, "base64");
}
