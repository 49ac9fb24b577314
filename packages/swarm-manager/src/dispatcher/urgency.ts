const URGENCIES = ["never", "later", "shared", "soon", "stop", "now"] as const;

/**
 * When a change must be sent to an agent. Each message carries all changes so far.
 *
 * - `never`: there is nothing to send.
 * - `later`: no connection depends on it, so it waits for other changes.
 * - `shared`: another change of a network, which all its nodes get.
 * - `soon`: the node needs it for its own tasks.
 * - `stop`: a member must lose its traffic, but still serves while it drains.
 * - `now`: an address no longer accepts connections.
 */
export type Urgency = (typeof URGENCIES)[number];

/** Time for which changes that no connection depends on wait for others. */
export const HARMLESS_CHANGES_WAIT_MS = 1_000;

/**
 * The shortest time between two messages of a session. A change of a network is a packet for every
 * session, so the time grows with their number. A task drains for 2 s.
 */
const BATCH_TIMES = {
  shared: { minMs: 100, msPerSession: 1.5, maxMs: 1_000 },
  soon: { minMs: 100, msPerSession: 0, maxMs: 100 },
  stop: { minMs: 20, msPerSession: 0.75, maxMs: 500 },
  now: { minMs: 20, msPerSession: 0, maxMs: 20 },
};

export function moreUrgent(a: Urgency, b: Urgency): Urgency {
  return URGENCIES.indexOf(a) > URGENCIES.indexOf(b) ? a : b;
}

/** How long after the last message a change is sent, by a manager with so many sessions. */
export function batchMsOf(urgency: keyof typeof BATCH_TIMES, sessions: number): number {
  const { minMs, msPerSession, maxMs } = BATCH_TIMES[urgency];
  return Math.min(Math.max(minMs, sessions * msPerSession), maxMs);
}
