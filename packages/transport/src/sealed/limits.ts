import { KEY_ID_BYTES_MAX } from "../limits.ts";

/** Length of a pre-shared key, in bytes: a full AES-256 key. */
export const SECRET_BYTES = 32;

/** Length of the authentication tag of AES-GCM, in bytes. */
export const TAG_BYTES = 16;

/**
 * Bytes that encryption adds to a frame of maximum size: record type, frame length, tag. The inner
 * transport's limit must allow for them.
 */
export const RECORD_OVERHEAD_BYTES: number = 1 + 4 + TAG_BYTES;

/** Length of the salt of a datagram sender, in bytes. */
export const DATAGRAM_SALT_BYTES = 16;
export const DATAGRAM_COUNTER_BYTES = 8;

/**
 * Maximum number of bytes that encryption adds to a datagram: version, key id with its length,
 * salt, counter, tag.
 */
export const DATAGRAM_OVERHEAD_BYTES_MAX: number =
  1 + 1 + KEY_ID_BYTES_MAX + DATAGRAM_SALT_BYTES + DATAGRAM_COUNTER_BYTES + TAG_BYTES;

/**
 * Maximum size of a handshake message in bytes: the most that an unauthenticated peer can make this
 * side read.
 */
export const HANDSHAKE_BYTES_MAX = 256;

/** Default for how long a handshake may take, in milliseconds. Then the connection is closed. */
export const HANDSHAKE_TIMEOUT_MS_DEFAULT = 5_000;

/**
 * Default for the number of concurrent handshakes per listener. Further connections are closed and
 * counted.
 */
export const PENDING_HANDSHAKES_MAX_DEFAULT = 256;

/** Default for how long `close` waits until queued frames are sent, in milliseconds. */
export const CLOSE_TIMEOUT_MS_DEFAULT = 2_000;

/** Maximum number of keys in one set. A rotation needs two or three. */
export const KEYS_MAX = 64;

/**
 * Small frames that wait together are encrypted as one record of up to this size, which reduces the
 * cost per frame. A larger record with several frames is refused (`unauthenticated`), because only
 * a modified sender creates one.
 */
export const BATCH_BYTES_MAX: number = 64 * 1024;

/**
 * Number of records after which a direction switches to a new key, which is derived from the last
 * one. It is far below the limit of AES-GCM, and old keys no longer exist. Both sides count alike.
 */
export const REKEY_RECORDS: number = 2 ** 20;
export const REKEY_BYTES: number = 2 ** 36;

/** Number of datagrams after which a socket chooses a new salt, and so a new key. */
export const REKEY_DATAGRAMS: number = 2 ** 32;

/**
 * Number of datagram senders whose derived key is cached. The least recently used one is dropped,
 * and can be derived again.
 */
export const DATAGRAM_SENDERS_MAX = 4096;
