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
/** Managers that an invitation names. Others are left out. */
export const INVITATION_ADDRESSES_MAX = 9;
