import type { OpenAlert } from "@waggle/swarm-state";

/** A value for each URL that is set: the webhook for messages, and the URL for signs of life. */
export interface PerAlertUrl<T> {
  readonly webhook?: T | undefined;
  readonly heartbeat?: T | undefined;
}

/** The alerts of a swarm. Of each URL, it has only the scheme, host and port. */
export interface AlertsView extends PerAlertUrl<string> {
  readonly open: readonly OpenAlert[];
  /** Messages that the webhook has not accepted yet. */
  readonly waiting: number;
  /** What fails now, in sentences. */
  readonly failures: readonly string[];
}

/** Reads of alerts. */
export interface AlertReads {
  getAlerts(): Promise<AlertsView>;
}

/** Writes of alerts, for administrators. */
export interface AlertWrites {
  /** An absent URL stays as it is. A new webhook gets a message about all present problems. */
  setAlerts(request: { readonly urls: PerAlertUrl<string> }): Promise<void>;
  /** Forgets both URLs, and the messages that wait. */
  removeAlerts(request: { readonly clusterId: string }): Promise<void>;
  /** The leader calls each URL once. Returns the HTTP statuses. @throws ControlError `failed-precondition` if a call fails. */
  testAlerts(request: { readonly clusterId: string }): Promise<PerAlertUrl<number>>;
}
