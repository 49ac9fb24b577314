/** Listeners, targets and peers of a relay. Changes that exceed one of them are refused. */
export const LISTENERS_MAX = 10_000;
export const TARGETS_MAX = 50_000;
export const PEERS_MAX = 20_000;

/** Routes and certificates of a relay. Changes that exceed one of them are refused. */
export const ROUTES_MAX = 10_000;
export const CERTIFICATES_MAX = 10_000;

/** Characters of an id or a pool's name. Longer ones are refused. */
export const ID_LENGTH_MAX = 256;

/**
 * Addresses that are bound individually when another program occupies the port on some of them.
 * Further ones are skipped.
 */
export const SINGLE_ADDRESSES_MAX = 64;

/** Open TCP connections of one process, from clients and peers. Further ones are reset. */
export const CONNECTIONS_MAX = 100_000;

/**
 * The relay's own limit, as a share of the memory of the machine or its control group. A process
 * that grows beyond its part lowers its limit of connections, but not below this number.
 */
export const OWN_MEMORY_SHARE = 0.4;
export const CONNECTIONS_MIN = 100;

/**
 * A process that could not return its memory after a flood may use it again, up to this share. The
 * budget for backlogs shrinks near it.
 */
export const OWN_MEMORY_SHARE_MAX = 0.7;

/**
 * The limit of V8's heap, as a share of that memory, and its range. The relay reaches its own limit
 * first.
 */
export const HEAP_MEMORY_SHARE = 0.75;
export const HEAP_MIB_MIN = 128;
export const HEAP_MIB_MAX = 4_096;

/**
 * The same limits for each semi-space of the young generation. Objects of requests that outlive it
 * need a full collection.
 */
export const YOUNG_MEMORY_SHARE: number = 1 / 256;
export const YOUNG_MIB_MIN = 2;
export const YOUNG_MIB_MAX = 16;

/**
 * Beyond this share of a limit of connections, a process closes the HTTP connections that have been
 * idle longest.
 */
export const FULL_SHARE = 0.9;

/**
 * While connections arrive, a process checks its memory at this interval. One check closes at most
 * this many.
 */
export const MEMORY_CHECK_MS = 50;
export const CLOSED_AT_ONCE_MAX = 200;

/**
 * A relay counts as full for this time after it has closed or refused a connection at one of these
 * limits.
 */
export const FULL_MS = 60_000;

/** UDP flows of a relay. A further one ends the flow whose client has been silent longest. */
export const FLOWS_MAX = 10_000;

/** A UDP flow ends after this time without a datagram. */
export const FLOW_IDLE_MS = 60_000;

/**
 * After a UDP flow has moved to another target, replies of the former one are forwarded for this
 * time.
 */
export const FLOW_LINGER_MS = 10_000;

/** Targets that are tried for one connection. Then the connection is reset. */
export const ATTEMPTS_MAX = 4;

/** Time to reach a target while there are others to try. */
export const ATTEMPT_TIMEOUT_MS = 2_000;

/** Time to reach the last target that is tried. */
export const LAST_ATTEMPT_TIMEOUT_MS = 10_000;

/** For this time after a failed attempt, a target is tried only if all others have failed too. */
export const FAILED_TARGET_PAUSE_MS = 1_000;

/**
 * Most bytes that are buffered for one direction of a connection. Then TCP stops reading, and UDP
 * drops datagrams.
 */
export const BUFFER_BYTES_MAX: number = 256 * 1024;

/** Idle time of a TCP connection before the system checks whether the other side still exists. */
export const KEEP_ALIVE_MS = 60_000;

/** Time for the TLS handshake of a peer. Then its connection is closed. */
export const HANDSHAKE_TIMEOUT_MS = 5_000;

/**
 * Unused TLS connections that one process keeps for later clients, in total. Further ones are
 * closed.
 */
export const IDLE_TUNNELS_MAX = 512;

/** An unused TLS connection is closed after this time. */
export const TUNNEL_IDLE_MS = 30_000;

/**
 * Default maximum number of relay processes. Each needs a core and this much machine memory, which
 * leaves enough for the targets.
 */
export const PROCESSES_MAX_DEFAULT = 8;
export const MEMORY_BYTES_PER_PROCESS: number = 1024 * 1024 * 1024;

/**
 * A relay starts another process when all of its processes were busy for this share of the time,
 * for this many consecutive half-second intervals.
 */
export const BUSY_SHARE = 0.7;
export const BUSY_ROUNDS = 3;

/**
 * Time for a new process of the relay to start, and for a running one to respond. Then the call
 * fails.
 */
export const PROCESS_RESPONSE_TIMEOUT_MS = 30_000;

/**
 * Interval at which each process of the relay is checked. One that misses this many checks in a row
 * is killed.
 */
export const LIVENESS_CHECK_MS = 1_000;
export const FROZEN_AFTER_CHECKS = 10;

/**
 * Interval at which taken ports are tried again, and at which a relay that has ended is started
 * again.
 */
export const RETRY_MS = 500;

/**
 * With `pauseConnections`, an outdated relay keeps its ports until it has accepted no connection in
 * this interval. After this many intervals, it closes them anyway.
 */
export const HANDOVER_CHECK_MS = 150;
export const HANDOVER_CHECKS_MAX = 8;

/**
 * A relay that was replaced by another version keeps its connections for this time. Then it closes
 * them.
 */
export const DRAIN_MS = 3_600_000;

/**
 * HTTP connections of one process; at most 60 % of its limit of open files. One client address gets
 * half of what others leave. Further ones are reset.
 */
export const HTTP_CONNECTIONS_MAX = 50_000;

/**
 * Requests and WebSockets that one process carries; at most 25 % of its limit of open files. One
 * route gets half of what others leave, and one client address a third. Further ones get
 * status 503.
 */
export const HTTP_REQUESTS_MAX = 50_000;

/**
 * The processes of a relay share the memory of the machine, or of their control group. A process
 * has at most one HTTP connection, and one request, for each such part of its share. Without a
 * backlog, they take less than a third of it.
 */
export const MEMORY_BYTES_PER_CONNECTION: number = 128 * 1024;
export const MEMORY_BYTES_PER_REQUEST: number = 256 * 1024;

/**
 * Share of a process's memory budget for backlogs: the full buffers of uploads, responses,
 * WebSockets and TCP connections whose receiver is slow. Beyond it, the longest stalled one is
 * aborted.
 */
export const BACKLOGS_MEMORY_SHARE = 0.25;

/**
 * A backlog counts as this much, or as three times its body if that is less. An upload over HTTP/2
 * adds its window of 256 KiB.
 */
export const BACKLOG_BYTES: number = 448 * 1024;

/**
 * Bytes that are read from an HTTP target at a time. A slow client keeps one such piece in memory.
 * From 32 KiB, each would cost a small relay two system calls.
 */
export const HTTP_READ_BYTES: number = 31 * 1024;

/** A response that is known to be shorter is not compressed. */
export const COMPRESSED_BYTES_MIN = 1_024;

/** Level 6 would save about a tenth of the bytes, and take twice the time. */
export const GZIP_LEVEL = 1;

/**
 * Bytes that one turn of the event loop compresses itself, in about 10 ms. Further responses wait
 * for the next turn.
 */
export const INLINE_GZIP_BYTES_MAX: number = 512 * 1024;

/**
 * A process compresses one response at a time for each such part of its memory; each takes about
 * 400 KiB. Further responses are sent uncompressed.
 */
export const MEMORY_BYTES_PER_COMPRESSOR: number = 4 * 1024 * 1024;

/**
 * Failed requests that get a log line in this time. One route with one cause gets half of what
 * others leave. Further ones are only counted.
 */
export const FAILURE_LINES_MAX = 400;
export const FAILURE_LINES_MS = 60_000;

/** Characters of a path in such a line. The rest is left out. */
export const LOGGED_PATH_LENGTH_MAX = 200;

/**
 * Bytes and fields in the head of a request or a response. The cookies of an HTTP/2 request count
 * only as bytes. A larger request gets status 431, a larger response becomes 502.
 */
export const HEAD_BYTES_MAX: number = 32 * 1024;
export const HEAD_FIELDS_MAX = 200;

/**
 * Interim responses to one request, such as status 103, that reach the client. Further ones are
 * dropped.
 */
export const INTERIM_RESPONSES_MAX = 100;

/**
 * Time for the TLS handshake of a client, and then for the head of a request. Then the connection
 * is closed.
 */
export const HEAD_TIMEOUT_MS = 10_000;

/** Subnets of trusted proxies. A longer list is refused. */
export const PROXY_SUBNETS_MAX = 1_000;

/**
 * Bytes and time for the header of the PROXY protocol from a trusted proxy. Then the connection is
 * closed.
 */
export const PROXY_HEADER_BYTES_MAX = 4_096;
export const PROXY_HEADER_TIMEOUT_MS = 10_000;

/** An HTTP connection of a client is closed after this time without a request. */
export const CLIENT_IDLE_MS = 120_000;

/**
 * Until the response starts, a client must send this many bytes of its body in this time, or it
 * gets status 408. Not for gRPC.
 */
export const BODY_BYTES_MIN = 1_024;
export const BODY_TIMEOUT_MS = 20_000;

/** A response is aborted if its client takes nothing for this time. */
export const READER_TIMEOUT_MS = 60_000;

/**
 * Responses of one process whose clients have taken nothing for two seconds. One client address
 * gets half of what others leave. Further ones are aborted.
 */
export const SLOW_READERS_MAX = 1_000;

/**
 * Time in which a client can finish sending a request that was answered already, or leave a
 * connection that is closing.
 */
export const LINGER_MS = 5_000;

/**
 * Time for a target to take more of a body, and then to start its response. Then the client gets
 * status 504. Not for gRPC.
 */
export const TARGET_TIMEOUT_MS = 300_000;

/**
 * After a route has lost its last target, requests wait this long for another, unless it has
 * `holdMs`. Later ones get status 503 immediately.
 */
export const REPLACEMENT_WAIT_MS = 15_000;

/** Highest `holdMs` of a route. A higher one is refused. */
export const HOLD_MS_MAX = 600_000;

/**
 * On a route with `holdMs`, a request whose targets accept no connection waits this long for a
 * change of the pool. Then it gets status 502.
 */
export const UNREACHABLE_WAIT_MS = 2_000;

/**
 * Memory for the held requests of one process, and its highest share of the memory of that process.
 * One route, or one client address, gets half of what others leave. Further requests get
 * status 503.
 */
export const HELD_BYTES_MAX: number = 128 * 1024 * 1024;
export const HELD_MEMORY_SHARE = 0.125;

/**
 * A held request counts as this much, plus its head and the buffered part of its body. So a process
 * holds at most 8,192.
 */
export const HELD_REQUEST_BYTES: number = 16 * 1024;

/**
 * Initial number of held requests per route that one process sends to a new target concurrently,
 * and the factor by which it grows each second.
 */
export const RELEASED_AT_FIRST = 2;
export const RELEASED_GROWTH = 1.5;

/**
 * A released request that needs this long to connect shows that the target's listen queue is full.
 * The number of requests released concurrently is then halved.
 */
export const SLOW_CONNECT_MS = 500;

/**
 * Requests at a time on one connection. HTTP/2 refuses further ones; with HTTP/1.1 they close the
 * connection.
 */
export const STREAMS_MAX = 100;

/**
 * Bytes in the heads of the open requests on one HTTP/1.1 connection. A further request closes the
 * connection.
 */
export const PIPELINED_BYTES_MAX: number = 64 * 1024;

/**
 * Requests that an HTTP/2 client may cancel in a burst, and in each further second. More close its
 * connection.
 */
export const CANCELS_MAX = 500;
export const CANCELS_PER_SECOND = 50;

/** Idle keep-alive connections per target in one process, and their idle timeout. */
export const KEEP_ALIVE_CONNECTIONS_MAX = 256;
export const KEPT_CONNECTION_MS = 30_000;

/**
 * A request that cannot be retried reuses a keep-alive connection only if it was active within this
 * time. Servers close older ones.
 */
export const RECENT_CONNECTION_MS = 1_000;

/**
 * Times that an idempotent request without a body is sent again, if its connection closes before
 * any response.
 */
export const RETRIES_MAX = 2;

/**
 * An idempotent request without a body is retried on another target if its target left the pool
 * this long ago and has not begun to respond. That target's host may be dead.
 */
export const LEFT_TARGET_TIMEOUT_MS = 5_000;

/**
 * Bytes of a path with escapes or parameters, if a prefix of its host name has a password. A longer
 * one gets status 400: it has too many interpretations.
 */
export const ENCODED_PATH_BYTES_MAX = 4_096;

/**
 * Passwords that wait for their check in one process. One route gets half, and one client address a
 * fifth. Further ones get status 429.
 */
export const PASSWORD_CHECKS_MAX = 64;

/** Share of one core that a process uses for wrong passwords. Further checks wait. */
export const WRONG_PASSWORDS_CPU_SHARE = 0.25;

/** Highest cost of a bcrypt hash. A user with a higher one cannot sign in. */
export const BCRYPT_COST_MAX = 14;

/** Correct passwords that a process caches for each route. A further one replaces the oldest. */
export const KNOWN_PASSWORDS_MAX = 1_000;

/**
 * To find failing routes, a relay counts the responses for this many pairs of a client and a
 * target, per route and second.
 */
export const TALLIES_PER_ROUTE_MAX = 16;

/** Client and target pairs that are counted for all routes together. */
export const TALLIES_MAX = 1_024;

/** A route is failing only after this many server errors. */
export const FAILING_ERRORS_MIN = 10;

/**
 * If a single client received all those errors, they must be for the route's own path, or for this
 * many paths.
 */
export const FAILING_PATHS_MIN = 3;

/** The window of responses that decides whether a route is failing. */
export const FAILING_WINDOW_MS_MIN = 30_000;

/** The longest such window, for a route with few requests. */
export const FAILING_WINDOW_MS_MAX = 300_000;

/** A failing route has recovered after this time without a server error. */
export const RECOVERY_MS = 10_000;

/** Responses without a server error that a route also needs in order to recover. */
export const RECOVERY_RESPONSES = 5;
