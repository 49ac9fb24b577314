/**
 * Streams that peers may have open at once: memberlist's limit, and more than periodic state
 * exchanges need. Failure mode: a further one is dropped immediately and counted.
 */
export const inboundConnectionsMaxDefault = 128;

/**
 * Bytes that are buffered from all streams that peers opened. A message stays in memory until its
 * sender is authenticated; 128 messages of memberlist's maximum size would take 2.5 GiB. Failure
 * mode: the stream that exceeds it is cut and counted.
 */
export const inboundBytesMaxDefault: number = 128 * 1024 * 1024;

/**
 * Milliseconds from the opening of a stream to the request, and again to the end of the response.
 * Failure mode: it is cut.
 */
export const streamTimeoutMsDefault = 10_000;

/**
 * Milliseconds that a closed stream waits until the peer closes too, so that no data in transit is
 * lost.
 */
export const lingerMs = 1000;

/**
 * Bytes of outgoing packets that are buffered in this process. Failure mode: further packets are
 * dropped and counted.
 */
export const packetQueueBytesMax: number = 1024 * 1024;

/**
 * Requested size of the socket's receive buffer, which holds packets while this process is busy.
 * The system may grant less.
 */
export const receiveBufferBytes: number = 2 * 1024 * 1024;

/** Attempts to find a port that is free for both UDP and TCP. Failure mode: `address-in-use`. */
export const portAttemptsMax = 20;

/**
 * Pause after a failure of listening: first value, and maximum. It doubles with each consecutive
 * failure.
 */
export const listenBackoffMs: readonly [number, number] = [5, 1000];
