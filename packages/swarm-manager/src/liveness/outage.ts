import type { NodeOutage } from "@waggle/swarm-state";
import { ACCUSERS_MAX } from "@waggle/swarm-state/internal";
import type { GossipPort, Suspicion } from "../ports/gossip.ts";

/**
 * The nodes that took part in a suspicion, as an outage stores them. Nothing if the node refuted it
 * or left.
 */
export function accusersOf(
  suspicion: Suspicion | undefined,
): Pick<NodeOutage, "suspectedBy" | "confirmedBy" | "declaredBy"> {
  if (suspicion?.outcome !== "open" && suspicion?.outcome !== "failed") return {};
  const { suspectedBy, confirmedBy, declaredBy } = suspicion;
  return {
    ...(suspectedBy !== "" && { suspectedBy }),
    ...(confirmedBy.length > 0 && { confirmedBy: confirmedBy.slice(0, ACCUSERS_MAX) }),
    ...(declaredBy !== "" && { declaredBy }),
  };
}

/**
 * Returns the suspicion that belongs to the current outage. Gossip also remembers suspicions of
 * earlier outages.
 */
export function currentSuspicion(gossip: GossipPort, nodeId: string): Suspicion | undefined {
  const state = gossip.stateOf(nodeId);
  return state === "suspect" || state === "dead" ? gossip.suspicionOf?.(nodeId) : undefined;
}
