/** Bytes in one frame, without its header. A longer frame ends the session. */
export const FRAME_BYTES_MAX: number = 64 * 1024;

/** Unread frames that a client accepts for one connection: 2 MiB, like OpenSSH's window. */
export const CLIENT_WINDOW_FRAMES = 32;

/**
 * Bytes that may wait to be sent. Each connection adds one frame at a time, so only a peer that
 * sends requests without reading reaches this. Its session ends.
 */
export const UNSENT_BYTES_MAX: number = 32 * 1024 * 1024;

/** Bytes that are collected for one write. Beyond them, a connection waits for the socket. */
export const BATCH_BYTES: number = 512 * 1024;
