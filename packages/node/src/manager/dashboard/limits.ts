/**
 * Ports that a manager tries from the default one upwards. If all are taken, the system chooses
 * one.
 */
export const PORT_ATTEMPTS_MAX = 10;
/**
 * Maximum browser connections. A new one evicts the oldest unauthenticated connection, or is closed
 * if there is none.
 */
export const BROWSER_CONNECTIONS_MAX = 256;
/**
 * Requests on one connection over HTTPS. The browser then opens another, and the limits for
 * handshakes apply again.
 */
export const REQUESTS_PER_CONNECTION_MAX = 100;
/** Pages that follow the swarm through one manager. More are refused. */
export const LIVE_STREAMS_MAX = 32;
/** Objects that are read and sent before yielding to the event loop. */
export const ROWS_PER_BATCH = 500;
/**
 * Maximum changed objects queued for a slow page. Beyond it, the stream is closed and the page
 * reloads the state.
 */
export const LIVE_BACKLOG_MAX = 100_000;
/** Ended tasks in the history of a service. Older ones are omitted. */
export const HISTORY_TASKS_MAX = 200;
/** Versions of a service that the page offers to go back to. Older ones are omitted. */
export const HISTORY_VERSIONS_MAX = 20;
/** Events that a page gets at once for its list of recent changes. Older ones are omitted. */
export const RECENT_CHANGES_MAX = 30;
/** Characters of a command, message or error in lists. The rest is omitted. */
export const ROW_TEXT_LENGTH_MAX = 500;

/** The volumes and host paths on the page Risks. */
export const RISK_ROWS_MAX = 2_000;
