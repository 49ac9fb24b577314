const URGENCIES = ["never", "later", "soon", "now"] as const;

/**
 * When a change must be sent to an agent. Each message carries all changes so far.
 *
 * - `never`: there is nothing to send.
 * - `later`: no connection depends on it, so it waits for other changes.
 * - `soon`: tasks need it to start, or to be reached.
 * - `now`: an address no longer accepts connections.
 */
export type Urgency = (typeof URGENCIES)[number];

export function moreUrgent(a: Urgency, b: Urgency): Urgency {
  return URGENCIES.indexOf(a) > URGENCIES.indexOf(b) ? a : b;
}
