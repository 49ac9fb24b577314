import type { NodeFacts } from "./decide.ts";
import { NO_SESSION_MS, SESSION_SILENCE_MS } from "./limits.ts";

/** The message of a node that keeps its tasks in the state `unknown`, but gets no new ones. */
export const OUT_OF_REACH_MESSAGE = "no session with a manager";
/** The message of such a node while the swarm is recovering. */
export const RECOVERING_MESSAGE = "no session with a manager; the swarm is recovering";

/** How much longer a node that a recovery spares stays ready: each change of state is a write. */
const SPARED_FACTOR = 3;

/**
 * From when a ready node cannot get new tasks, or `Infinity`. That replaces no task and is easy to
 * undo, so neither gossip nor the settings of the swarm postpone it.
 */
export function outOfReachAtMs(facts: NodeFacts, isSpared: boolean): number {
  const { sessionSilentMs = 0, sessionLostAtMs = facts.leadingSinceMs } = facts;
  const factor = isSpared ? SPARED_FACTOR : 1;
  if (facts.state !== "ready") return Infinity;
  if (!facts.sessionOpen) return sessionLostAtMs + factor * NO_SESSION_MS;
  return sessionSilentMs < factor * SESSION_SILENCE_MS ? Infinity : -Infinity;
}

/** Whether a node that was out of reach, or was assumed to be restarting, responds in a session. */
export function isBackInReach({ state, sessionOpen, sessionSilentMs }: NodeFacts): boolean {
  return (state === "unknown" || state === "disconnected") && sessionOpen && sessionSilentMs === 0;
}
