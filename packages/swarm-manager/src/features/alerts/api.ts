import type { OpenAlert } from "@waggle/swarm-state";

/** A value for each URL that is set: the webhook for messages, and the heartbeat URL. */
export interface PerAlertUrl<T> {
  readonly webhook?: T | undefined;
  readonly heartbeat?: T | undefined;
}

/** The swarm's alert settings and status. URLs are reduced to scheme, host and port. */
export interface AlertsView extends PerAlertUrl<string> {
  readonly open: readonly OpenAlert[];
  /** Messages that the webhook has not accepted yet. */
  readonly waiting: number;
  /** Messages that describe the current failures. */
  readonly failures: readonly string[];
}

/** Reads of alerts. */
export interface AlertReads {
  getAlerts(): Promise<AlertsView>;
}

/** Writes of alerts, for administrators. */
export interface AlertWrites {
  /**
   * Sets the alert URLs. An omitted URL is unchanged. A new webhook gets a message about all
   * current problems.
   */
  setAlerts(request: { readonly urls: PerAlertUrl<string> }): Promise<void>;
  /** Removes both URLs and all queued messages. */
  removeAlerts(request: { readonly clusterId: string }): Promise<void>;
  /**
   * The leader calls each URL once. Returns the HTTP statuses.
   * @throws ControlError `failed-precondition` if a call fails.
   */
  testAlerts(request: { readonly clusterId: string }): Promise<PerAlertUrl<number>>;
}
