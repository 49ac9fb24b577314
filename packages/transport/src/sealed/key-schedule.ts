import { createHash, createHmac, createSecretKey, hkdfSync, type KeyObject } from "node:crypto";
import { SECRET_BYTES } from "./limits.ts";

/** Keys that both sides derive from the pre-shared key and the handshake. */
export interface SessionKeys {
  /** The listener's proof that it has the key. */
  readonly listenerProof: Uint8Array;
  /** The dialer's proof. */
  readonly dialerProof: Uint8Array;
  readonly dialerToListener: KeyObject;
  readonly listenerToDialer: KeyObject;
}

/**
 * HKDF-SHA-256 of the pre-shared key, with the hash of the hello message (nonce, key id, protocol)
 * and the listener's nonce as salt. If any of them differs, all derived keys differ.
 */
export function deriveSessionKeys(
  secret: KeyObject,
  hello: Uint8Array,
  listenerNonce: Uint8Array,
): SessionKeys {
  const transcript = createHash("sha256").update(hello).update(listenerNonce).digest();
  const bytes = hkdfSync("sha256", secret, transcript, "waggle sealed/1 stream", 4 * SECRET_BYTES);
  const keyAt = (at: number): KeyObject =>
    createSecretKey(Buffer.from(bytes, at * SECRET_BYTES, SECRET_BYTES));
  return {
    listenerProof: createHmac("sha256", keyAt(0)).update(transcript).digest(),
    dialerProof: createHmac("sha256", keyAt(1)).update(transcript).digest(),
    dialerToListener: keyAt(2),
    listenerToDialer: keyAt(3),
  };
}

/** Returns the next key of a direction. The previous key cannot be computed from it. */
export function deriveNextKey(key: KeyObject): KeyObject {
  return derive(key, new Uint8Array(0), "waggle sealed/1 rekey");
}

/** Returns the key of one sender of datagrams. */
export function deriveDatagramKey(secret: KeyObject, salt: Uint8Array): KeyObject {
  return derive(secret, salt, "waggle sealed/1 datagram");
}

function derive(key: KeyObject, salt: Uint8Array, info: string): KeyObject {
  return createSecretKey(Buffer.from(hkdfSync("sha256", key, salt, info, SECRET_BYTES)));
}
