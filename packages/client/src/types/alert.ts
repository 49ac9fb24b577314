/** One value per configured URL: the alert webhook and the heartbeat URL. */
export interface AlertUrlsJson<T = string> {
  Webhook?: T | undefined;
  Heartbeat?: T | undefined;
}

/** A swarm's alert settings and state. URLs are reduced to scheme, host and port. */
export interface AlertsJson extends AlertUrlsJson {
  /** The problems that were reported, and have not ended. */
  Open: { Subject: string; Cause: string; Since: string }[];
  /** Messages that the webhook has not accepted yet. */
  Waiting: number;
  /** Messages that describe the current failures. */
  Failures: string[];
}
