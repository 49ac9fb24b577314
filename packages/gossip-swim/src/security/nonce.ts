import { randomFillSync } from "node:crypto";

/** Bytes of a nonce on the wire. */
export const NONCE_BYTES = 12;

const PREFIX_BYTES = 8;

/**
 * Returns a function that creates nonces; each is valid until the next call. All nodes encrypt with
 * the same key, so a repeated nonce would break the encryption. Random nonces, as in memberlist,
 * are likely to repeat after some 2³² packets of the cluster: within hours in a large one. A nonce
 * here is an 8-byte random prefix and a counter, and a prefix lasts for `usesMax` packets, so that
 * repetitions are far less likely.
 */
export function createNonceSource(usesMax: number = 2 ** 32): () => Uint8Array {
  const nonce = Buffer.alloc(NONCE_BYTES);
  let uses = usesMax;
  return () => {
    if (uses === usesMax) {
      randomFillSync(nonce, 0, PREFIX_BYTES);
      uses = 0;
    }
    nonce.writeUInt32BE(uses, PREFIX_BYTES);
    uses += 1;
    return nonce;
  };
}
