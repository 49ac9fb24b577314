import type { NodeFacts } from "./decide.ts";
import { NO_SESSION_MS, NO_SESSION_MS_PER_NODE, SESSION_SILENCE_MS } from "./limits.ts";

/** The message of a node that keeps its tasks in the state `unknown`, but gets no new ones. */
export const OUT_OF_REACH_MESSAGE = "no session with a manager";

/**
 * From when a ready node cannot get new tasks, or `Infinity`. That replaces no task and is easy to
 * undo, so neither gossip nor load nor the settings of the swarm postpone it.
 */
export function outOfReachAtMs(facts: NodeFacts, swarmSize: number): number {
  const { sessionSilentMs = 0, sessionLostAtMs = facts.leadingSinceMs } = facts;
  if (facts.state !== "ready") return Infinity;
  if (facts.sessionOpen) return sessionSilentMs < SESSION_SILENCE_MS ? Infinity : -Infinity;
  return sessionLostAtMs + NO_SESSION_MS + swarmSize * NO_SESSION_MS_PER_NODE;
}

/** Whether a node that was out of reach, or was assumed to be restarting, responds in a session. */
export function isBackInReach({ state, sessionOpen, sessionSilentMs }: NodeFacts): boolean {
  return (state === "unknown" || state === "disconnected") && sessionOpen && sessionSilentMs === 0;
}
