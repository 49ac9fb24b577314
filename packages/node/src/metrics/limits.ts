/** Connections to the port for metrics. More are closed. */
export const METRICS_CONNECTIONS_MAX = 32;
