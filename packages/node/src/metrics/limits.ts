/** Connections to the port for metrics. More are closed. */
export const METRICS_CONNECTIONS_MAX = 32;

/** Time for a client of that port to send its request. */
export const METRICS_REQUEST_TIMEOUT_MS = 5_000;

/** Time after which a connection to that port is closed if its client reads nothing. */
export const METRICS_IDLE_TIMEOUT_MS = 30_000;

/** How long metrics are written before yielding to the event loop. */
export const METRICS_SLICE_MS = 5;
