/** Listeners, targets and peers of a relay. Changes that exceed one of them are refused. */
export const LISTENERS_MAX = 10_000;
export const TARGETS_MAX = 50_000;
export const PEERS_MAX = 20_000;

/** Routes and certificates of a relay. Changes that exceed one of them are refused. */
export const ROUTES_MAX = 10_000;
export const CERTIFICATES_MAX = 10_000;

/** Characters of an id or a pool's name. Longer ones are refused. */
export const ID_LENGTH_MAX = 256;

/** Addresses at which a port is opened one by one, if another program has it at some. Further ones are left out. */
export const SINGLE_ADDRESSES_MAX = 64;

/** Open TCP connections of one process, from clients and peers. Further ones are reset. */
export const CONNECTIONS_MAX = 100_000;

/** UDP flows of a relay. A further one ends the flow whose client has been silent longest. */
export const FLOWS_MAX = 10_000;

/** A UDP flow ends after this time without a datagram. */
export const FLOW_IDLE_MS = 60_000;

/** After a UDP flow has moved to another target, answers of the former one are forwarded for this time. */
export const FLOW_LINGER_MS = 10_000;

/** Targets that are tried for one connection. Then the connection is reset. */
export const ATTEMPTS_MAX = 4;

/** Time to reach a target while there are others to try. */
export const ATTEMPT_TIMEOUT_MS = 2_000;

/** Time to reach the last target that is tried. */
export const LAST_ATTEMPT_TIMEOUT_MS = 10_000;

/** For this time after a failed attempt, a target is tried only if all others have failed too. */
export const FAILED_TARGET_PAUSE_MS = 1_000;

/** Bytes that are buffered for one direction of a connection. Then TCP stops reading, and UDP drops datagrams. */
export const BUFFER_BYTES_MAX: number = 256 * 1024;

/** Idle time of a TCP connection before the system checks whether the other side still exists. */
export const KEEP_ALIVE_MS = 60_000;

/** Time for the TLS handshake of a peer. Then its connection is closed. */
export const HANDSHAKE_TIMEOUT_MS = 5_000;

/** Unused TLS connections that one process keeps for later clients, in total. Further ones are closed. */
export const IDLE_TUNNELS_MAX = 512;

/** An unused TLS connection is closed after this time. */
export const TUNNEL_IDLE_MS = 30_000;

/** Most processes of a relay by default, if the machine has as many cores. */
export const PROCESSES_MAX_DEFAULT = 8;

/** A relay starts another process when all of its processes were busy for this share of the time, in this many half seconds in a row. */
export const BUSY_SHARE = 0.7;
export const BUSY_ROUNDS = 3;

/** Time for a new process of the relay to start, and for a running one to answer. Then the call fails. */
export const ANSWER_TIMEOUT_MS = 30_000;

/** Interval at which each process of the relay is checked. One that misses this many checks in a row is killed. */
export const LIVENESS_CHECK_MS = 1_000;
export const FROZEN_AFTER_CHECKS = 10;

/** Interval at which taken ports are tried again, and at which a relay that has ended is started again. */
export const RETRY_MS = 500;

/** A relay that was replaced by another version keeps its connections for this time. Then it closes them. */
export const DRAIN_MS = 3_600_000;
