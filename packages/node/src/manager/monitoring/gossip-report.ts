import type { GossipJson, NodeNameJson } from "@waggle/engine-api";
import type { Suspicion } from "@waggle/swarm-manager";
import type { View } from "@waggle/swarm-state";
import { hostnameOf } from "@waggle/swarm-state/internal";
import type { GossipNetwork } from "../../peer/gossip/gossip-network.ts";
import { SUSPICIONS_SHOWN_MAX } from "../limits.ts";

/** The gossip network as this node sees it, with the names of the nodes. */
export function gossipReport(
  gossip: Pick<GossipNetwork, "summary" | "suspicions" | "stateOf">,
  view: View,
): Omit<GossipJson, "Self"> {
  const { health, members } = gossip.summary();
  const named = (id: string): NodeNameJson => nodeName(view, id);
  const ifKnown = (id: string): NodeNameJson | null => (id === "" ? null : named(id));
  const notAlive = [...view.list("node")].flatMap(({ id }) => {
    const state = gossip.stateOf(id);
    return state === "alive" ? [] : [[id, state] as const];
  });
  return {
    Health: health,
    Members: {
      Alive: members.alive,
      Suspect: members.suspect,
      Dead: members.dead,
      Left: members.left,
    },
    NotAlive: Object.fromEntries(notAlive),
    Suspicions: gossip.suspicions(SUSPICIONS_SHOWN_MAX).map((suspicion) => ({
      Node: named(suspicion.nodeId),
      SuspectedBy: ifKnown(suspicion.suspectedBy),
      ConfirmedBy: suspicion.confirmedBy.map(named),
      Reason: suspicion.reason,
      Why: why(suspicion, named(suspicion.suspectedBy).Hostname || "another node"),
      StartedAt: suspicion.startedAtMs,
      EndedAt: suspicion.endedAtMs ?? null,
      Outcome: suspicion.outcome,
      DeclaredBy: ifKnown(suspicion.declaredBy),
    })),
  };
}

export function nodeName(view: View, id: string): NodeNameJson {
  const node = view.get("node", id);
  return { ID: id, Hostname: node === undefined ? "" : hostnameOf(node) };
}

function why({ reason }: Suspicion, accuser: string): string {
  switch (reason) {
    case "no-answer":
      return `It did not answer a probe of ${accuser}, neither directly nor through other nodes.`;
    case "accused":
      return `Gossip says that ${accuser} got no answer from it.`;
    case "reported":
      return `It was reported as failed on ${accuser}.`;
    case "exchanged":
      return "The member list of another node has it as suspect or dead.";
  }
}
