const URGENCIES = ["never", "later", "shared", "soon", "now"] as const;

/**
 * When a change must be sent to an agent. Each message carries all changes so far.
 *
 * - `never`: there is nothing to send.
 * - `later`: no connection depends on it, so it waits for other changes.
 * - `shared`: connections need it, but all nodes of a network get it, so it comes in larger batches.
 * - `soon`: the node needs it for its own tasks.
 * - `now`: an address no longer accepts connections.
 */
export type Urgency = (typeof URGENCIES)[number];

export function moreUrgent(a: Urgency, b: Urgency): Urgency {
  return URGENCIES.indexOf(a) > URGENCIES.indexOf(b) ? a : b;
}
