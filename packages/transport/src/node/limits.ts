/**
 * Default for the number of connections per listener: enough for the nodes of a large swarm on one
 * manager. Further ones are closed and counted.
 */
export const CONNECTIONS_MAX_DEFAULT = 4096;

/**
 * Default for the number of connections per listener without a complete handshake: the most that
 * unauthenticated peers can occupy. Further ones are closed and counted.
 */
export const PENDING_HANDSHAKES_MAX_DEFAULT = 256;

/** Default for how long a connect may take, in milliseconds. Then `dial` fails with `timeout`. */
export const CONNECT_TIMEOUT_MS_DEFAULT = 5_000;

/**
 * Default for how long either side waits for the first frame, in milliseconds. Then the connection
 * is closed.
 */
export const HANDSHAKE_TIMEOUT_MS_DEFAULT = 5_000;

/**
 * Default for how long `close` waits until queued frames are sent and the peer confirms, in
 * milliseconds. Then it destroys the connection.
 */
export const CLOSE_TIMEOUT_MS_DEFAULT = 2_000;

/** Default for the time without received data until a ping is sent, in milliseconds. */
export const IDLE_PING_MS_DEFAULT = 5_000;

/**
 * Default for the time without received data until the connection is destroyed, in milliseconds:
 * three ping intervals.
 */
export const IDLE_TIMEOUT_MS_DEFAULT = 15_000;

/**
 * Connections on one shared port that have not sent anything yet. Further ones are closed and
 * counted. As many as the handshakes of a TLS listener, because thousands of peers may connect at
 * once.
 */
export const SILENT_SOCKETS_MAX = 5_000;

/** Bytes of datagrams that wait to be sent on one socket. Further ones are dropped and counted. */
export const DATAGRAM_QUEUE_BYTES_MAX: number = 1024 * 1024;

/**
 * Maximum size of a control frame in bytes: enough for a hello frame with the longest protocol
 * name.
 */
export const CONTROL_BYTES_MAX = 128;

/**
 * Time until the system probes an idle TCP connection, in milliseconds: a fallback for our own
 * pings.
 */
export const KEEP_ALIVE_DELAY_MS = 30_000;

/**
 * Connections that the system keeps until the listener accepts them; the system may allow fewer.
 * Further dialers wait for a second or more, because their first packet is dropped.
 */
export const LISTEN_BACKLOG = 8_192;
