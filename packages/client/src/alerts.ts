import type { Connection } from "./connection.ts";
import { endpoints } from "./endpoints/table.ts";
import type { CallOptions } from "./options.ts";
import type { AlertsJson, AlertUrlsJson } from "./types/alert.ts";

/** The URLs to which the leader reports problems. Only for administrators. */
export interface Alerts {
  inspect(options?: CallOptions): Promise<AlertsJson>;
  /** Sets the URLs. An omitted URL is unchanged. */
  set(urls: AlertUrlsJson, options?: CallOptions): Promise<void>;
  /**
   * The leader calls each URL once. Resolves with the HTTP statuses, or rejects with the causes.
   */
  test(options?: CallOptions): Promise<AlertUrlsJson<number>>;
  /** Removes both URLs. */
  remove(options?: CallOptions): Promise<void>;
}

export function createAlerts(http: Connection): Alerts {
  return {
    inspect: (options = {}) => http.call(endpoints.inspectAlerts, options),
    set: (body, options) => http.call(endpoints.setAlerts, { ...options, body }),
    test: (options = {}) => http.call(endpoints.testAlerts, options),
    remove: (options = {}) => http.call(endpoints.removeAlerts, options),
  };
}
