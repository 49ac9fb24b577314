/**
 * Time from the start of a connection until it has shown a user's key or token. Then it is closed.
 */
export const AUTHENTICATION_TIMEOUT_MS = 15_000;
/** Connections of one port that are not authenticated. A further one replaces the oldest. */
export const UNAUTHENTICATED_MAX = 512;
/** Unauthenticated connections per client address. */
export const UNAUTHENTICATED_PER_ADDRESS_MAX = 64;
/**
 * New connections of one port in a second, without those that authenticate. More are closed before
 * their handshake.
 */
export const HANDSHAKES_PER_SECOND_MAX = 100;
/** New connections per second from one client address. */
export const HANDSHAKES_PER_ADDRESS_MAX = 32;
/** Bytes of the headers of a request from a client without a known key. More are refused. */
export const UNAUTHENTICATED_HEADER_BYTES_MAX = 8_192;
/** Connections and open requests of browsers that one user has at one manager. More are refused. */
export const SESSIONS_PER_USER_MAX = 256;
/**
 * Time for a quorum to confirm that a manager's users are up to date. Then requests are refused,
 * and streams are closed.
 */
export const CONFIRM_TIMEOUT_MS = 5_000;
/** Validity of a port's certificate: 90 days. It is replaced after half of that. */
export const PORT_CERTIFICATE_MS: number = 90 * 86_400_000;
/**
 * How long creating an invitation waits for all managers to open their user ports. After that, it
 * lists only the open ones.
 */
export const PORTS_WAIT_MS = 5_000;
/** Managers that an invitation names. Others are left out. */
export const INVITATION_ADDRESSES_MAX = 9;
