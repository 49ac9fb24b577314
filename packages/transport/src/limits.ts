/**
 * Default for the maximum size of a frame in bytes: enough for a batch of log entries or a chunk of
 * a snapshot, and the memory that one hostile peer can make this side allocate. A larger frame is
 * refused on send and closes the connection on receipt (`frame-too-large`).
 */
export const FRAME_BYTES_MAX_DEFAULT: number = 16 * 1024 * 1024;

/** Maximum value of `frameBytesMax`: a sensible size of one allocation. */
export const FRAME_BYTES_MAX_CEILING: number = 256 * 1024 * 1024;

/**
 * Default for the maximum size of a datagram in bytes: it fits into an Ethernet frame of 1,500
 * bytes with IPv4 and UDP headers, so that the network does not fragment it. A larger one is
 * refused (`datagram-too-large`), or dropped on receipt.
 */
export const DATAGRAM_BYTES_MAX_DEFAULT = 1472;

/** Maximum value of `datagramBytesMax`: the maximum of UDP over IPv4. */
export const DATAGRAM_BYTES_MAX_CEILING = 65_507;

/**
 * Default for the number of received frames that wait for their consumer. Above it, the connection
 * stops reading, which slows the sender down. One read from the network may exceed it.
 */
export const INBOUND_FRAMES_MAX_DEFAULT = 1024;

/** The same limit in bytes. At least one frame is always accepted. */
export const INBOUND_BYTES_MAX_DEFAULT: number = 8 * 1024 * 1024;

/**
 * Default for the bytes that wait to be sent on one connection. Callers that await `send` never
 * reach it; others are refused with `queue-full`. One frame is always accepted.
 */
export const OUTBOUND_BYTES_MAX_DEFAULT: number = 64 * 1024 * 1024;

/**
 * Number of waiting bytes on one connection from which `send` makes its caller wait (memory
 * transport).
 */
export const OUTBOUND_BYTES_HIGH_WATER: number = 64 * 1024;

/** Maximum length of a protocol name in characters. It is read before the peer is known. */
export const PROTOCOL_NAME_LENGTH_MAX = 64;

/** Maximum length of a key id in bytes. Every sealed datagram contains it. */
export const KEY_ID_BYTES_MAX = 16;

/** Maximum length of a host in characters: the limit of DNS names. */
export const HOST_LENGTH_MAX = 253;

/**
 * Maximum number of attempts of `listenAndBind` to find a port that is free for both streams and
 * datagrams.
 */
export const LISTEN_AND_BIND_ATTEMPTS_MAX = 16;
