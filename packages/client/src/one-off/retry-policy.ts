import { isTransient } from "../errors.ts";
import type { OutageRetryPolicy } from "../outage.ts";
import { OUTAGE_MS_MAX, POLL_MS } from "./limits.ts";

/**
 * The retry policy for one-off commands. Retries last for minutes, so status 500 is not retried.
 */
export const ONE_OFF_RETRY_POLICY: OutageRetryPolicy = {
  isOutage: isTransient,
  outageMsMax: OUTAGE_MS_MAX,
  retryMs: POLL_MS,
};
