/** A value for each URL that is set: the webhook for messages, and the URL for signs of life. */
export interface AlertUrlsJson<T = string> {
  Webhook?: T | undefined;
  Heartbeat?: T | undefined;
}

/** The alerts of a swarm. Of each URL, it has only the scheme, host and port. */
export interface AlertsJson extends AlertUrlsJson {
  /** The problems that were reported, and have not ended. */
  Open: { Subject: string; Cause: string; Since: string }[];
  /** Messages that the webhook has not accepted yet. */
  Waiting: number;
  /** What fails now, in sentences. */
  Failures: string[];
}
