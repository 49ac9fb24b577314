/**
 * Keys in a ring. A rotation needs two; a packet that no key decrypts is tried with all of them.
 * Failure mode: `add` throws `too-many-keys`.
 */
export const ringKeysMax = 16;

/**
 * Bytes of the cluster label (the prefix of packets and streams that separates clusters) in UTF-8;
 * its length is one byte on the wire. Failure mode: refused at construction.
 */
export const labelBytesMax = 255;

/**
 * Bytes of an encrypted message on a stream: memberlist's limit. It stays in memory until its end,
 * where the authentication tag is. Failure mode: refused, before sending or when the length
 * arrives.
 */
export const encryptedStreamBytesMax: number = 20 * 1024 * 1024;
