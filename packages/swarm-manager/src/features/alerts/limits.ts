import type { BackoffRange } from "@waggle/swarm-state/internal";

/** How long a problem, or its resolution, must last before it is posted. */
export const ALERT_AFTER_MS = 60_000;

/** The maximum number of messages in a burst. */
export const ALERT_BURST_MAX = 10;

/** The minimum time between two scans for problems. A scan covers only what has changed. */
export const ALERT_SEARCH_MS = 5_000;

/** Characters of a message's text. Rocket.Chat refuses more than 5,000. */
export const ALERT_TEXT_MAX = 4_500;

/**
 * Characters of the shortened text for a receiver that refuses the whole text. Discord refuses more
 * than 2,000.
 */
export const ALERT_SHORT_TEXT_MAX = 1_900;

/** Characters of one line of a message. */
export const ALERT_LINE_MAX = 400;

/** Findings of one problem in a message, and the details and the advice of each. */
export const ALERT_FINDINGS_MAX = 3;

/** Causes that an open alert records. One with more stands for all causes of its problem. */
export const ALERT_CAUSES_MAX = 20;

/** Problems in each list of a message, and names in one of its lines. */
export const ALERT_LISTED_MAX = 50;

/** Characters of a webhook's URL. */
export const WEBHOOK_URL_MAX = 4_096;

/** Timeout for a webhook's response. */
export const WEBHOOK_TIMEOUT_MS = 10_000;

/** Delays after failed requests to a webhook. */
export const WEBHOOK_BACKOFF: BackoffRange = { minMs: 5_000, maxMs: 60_000 };

/** Time between two requests to the heartbeat URL. */
export const HEARTBEAT_INTERVAL_MS = 60_000;
