import type { Node, NodeOutage, Transaction } from "@waggle/swarm-state";
import { ACCUSERS_MAX } from "@waggle/swarm-state/internal";
import type { GossipPort, Suspicion } from "../ports/gossip.ts";

type Accusers = Pick<NodeOutage, "suspectedBy" | "confirmedBy" | "declaredBy">;

/**
 * The nodes that took part in a suspicion, as an outage stores them. Nothing if the node refuted it
 * or left.
 */
export function accusersOf(suspicion: Suspicion | undefined): Accusers {
  if (suspicion?.outcome !== "open" && suspicion?.outcome !== "failed") return {};
  const { suspectedBy, confirmedBy, declaredBy } = suspicion;
  return {
    ...(suspectedBy !== "" && { suspectedBy }),
    ...(confirmedBy.length > 0 && { confirmedBy: confirmedBy.slice(0, ACCUSERS_MAX) }),
    ...(declaredBy !== "" && { declaredBy }),
  };
}

/** Completes the outage of a node that was down before gossip declared it dead. */
export function addAccusers(tx: Transaction, node: Node, accusers: Accusers): void {
  const { outage } = node;
  if (outage === undefined || outage.declaredBy !== undefined) return;
  if (accusers.declaredBy !== undefined) tx.update({ ...node, outage: { ...outage, ...accusers } });
}

/**
 * Returns the suspicion that belongs to the current outage. Gossip also remembers suspicions of
 * earlier outages.
 */
export function currentSuspicion(gossip: GossipPort, nodeId: string): Suspicion | undefined {
  const state = gossip.stateOf(nodeId);
  return state === "suspect" || state === "dead" ? gossip.suspicionOf?.(nodeId) : undefined;
}
