import type { Connection } from "./connection.ts";
import type { CallOptions } from "./options.ts";
import type { AlertsJson, AlertUrlsJson } from "./types/alert.ts";

/** The URLs to which the leader reports problems. Only for administrators. */
export interface Alerts {
  inspect(options?: CallOptions): Promise<AlertsJson>;
  /** An absent URL stays as it is. */
  set(urls: AlertUrlsJson, options?: CallOptions): Promise<void>;
  /** The leader calls each URL once. Resolves with the HTTP statuses, or rejects with the causes. */
  test(options?: CallOptions): Promise<AlertUrlsJson<number>>;
  /** Forgets both URLs. */
  remove(options?: CallOptions): Promise<void>;
}

export function createAlerts(http: Connection): Alerts {
  return {
    inspect: (options) => http.json("GET", "/alerts", options),
    set: (body, options) => http.send("POST", "/alerts", { ...options, body }),
    test: (options) => http.json("POST", "/alerts/test", options),
    remove: (options) => http.send("DELETE", "/alerts", options),
  };
}
