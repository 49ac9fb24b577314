import type { BackoffRange } from "@waggle/swarm-state/internal";

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

/** Automatic certificates. Beyond it, those without a route are deleted before they expire. */
export const CERTIFICATES_MAX = 10_000;

/**
 * Concurrent certificate steps that use the network. The same limit applies separately to steps
 * that only write.
 */
export const CERTIFICATE_STEPS_MAX = 8;

/** Time for the requests of one step, or of a registration. */
export const ACME_STEP_MS = 30_000;

/** Addresses of a name that the leader checks. */
export const CHECKED_ADDRESSES_MAX = 8;

/**
 * Failed checks of a name before its problem is stored. Nodes need a moment to open the port for a
 * new route.
 */
export const QUIET_CHECKS_MAX = 4;

/**
 * How long a failing check delays an order. Behind NAT, the leader may not reach the swarm's public
 * address.
 */
export const CHECK_DELAY_MS: number = 10 * MINUTE_MS;

/** Pauses before the check of a name, or a failed write, is repeated. */
export const CHECK_BACKOFF: BackoffRange = { minMs: 250, maxMs: 5 * MINUTE_MS };

/** Pauses between the polls of an order. */
export const POLL_BACKOFF: BackoffRange = { minMs: 250, maxMs: 10_000 };

/** Polls of an order, about 5 minutes, before the attempt counts as failed. */
export const POLLS_MAX = 35;

/**
 * The longest `Retry-After` of a busy CA for which the request is repeated like a poll, and does
 * not count as failed.
 */
export const BUSY_PAUSE_MS_MAX = 10_000;

/** Age at which an order is given up if an attempt fails. */
export const ORDER_AGE_MS_MAX: number = 24 * HOUR_MS;

/** First and longest back-off while the authority is unavailable. It doubles. */
export const UNAVAILABLE_BACKOFF: BackoffRange = { minMs: 10_000, maxMs: HOUR_MS };

/** The back-off after the first, second, … failed order. The last one repeats. */
export const ORDER_BACKOFF_MS: readonly number[] = [1, 3, 9, 27, 81, 180, 360].map(
  (minutes) => minutes * MINUTE_MS,
);

/** Failed orders of a name in {@link FAILURE_WINDOW_MS}. Let's Encrypt allows 5. */
export const FAILED_ORDERS_MAX = 4;

/** See {@link FAILED_ORDERS_MAX}. */
export const FAILURE_WINDOW_MS: number = HOUR_MS;

/**
 * Back-off after the CA reports a rate limit: `unknown` applies without a `Retry-After`, and `max`
 * caps one.
 */
export const RATE_LIMIT_MS: Readonly<Record<"unknown" | "max", number>> = {
  unknown: HOUR_MS,
  max: 7 * 24 * HOUR_MS,
};

/**
 * The swarm places one order in this time, after a burst. So it has at most 280 in 3 hours; Let's
 * Encrypt allows 300.
 */
export const ORDER_INTERVAL_MS: number = MINUTE_MS;

/**
 * The burst of orders that each kind may use up. So new names cannot delay renewals, and failing
 * names delay neither.
 */
export const ORDER_BURSTS: Readonly<Record<"renewal" | "first" | "retry", number>> = {
  renewal: 100,
  first: 80,
  retry: 40,
};

/**
 * Time between two automatic certificates of a name, whatever the clock says, unless the renewal is
 * urgent. Let's Encrypt allows 5 a week.
 */
export const RENEWAL_PAUSE_MS: number = 36 * HOUR_MS;

/**
 * The interval for polling the CA's renewal information: the default, and the bounds on its
 * `Retry-After`.
 */
export const RENEWAL_INFO_POLL_MS: Readonly<Record<"usual" | "min" | "max", number>> = {
  usual: 6 * HOUR_MS,
  min: HOUR_MS,
  max: 24 * HOUR_MS,
};

/** The leader rechecks all host names this often, because the system clock may have been set. */
export const CERTIFICATE_RESYNC_MS: number = 10 * MINUTE_MS;

/** Characters of an authority's roots as PEM. */
export const TRUSTED_ROOTS_LENGTH_MAX = 65_536;

/** Characters of the URL of an authority's directory. */
export const DIRECTORY_URL_LENGTH_MAX = 1_024;
