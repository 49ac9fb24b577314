import type { ManagerPeer, SwarmStore } from "@waggle/swarm-state";
import type { ManagerView } from "../control/api.ts";
import type { GossipPort } from "../ports/gossip.ts";
import type { RaftPort } from "../ports/raft.ts";

/**
 * The current view of each manager, by node id: role from Raft, reachability from gossip and
 * conditions.
 */
export function viewManagers(
  store: Pick<SwarmStore, "view">,
  raft: Pick<RaftPort, "status">,
  gossip: Pick<GossipPort, "stateOf">,
): ReadonlyMap<string, ManagerView> {
  const { id, leader, core, stateCheck } = raft.status();
  const learners = new Set(core.confState.learners);
  const views = new Map<string, ManagerView>();
  const nodes = [...store.view().listBy("node", "role", "member")];
  const { agreedIndex, difference } = stateCheck ?? {};
  const stateDifference = difference && {
    index: difference.index,
    hasMajority: difference.hasMajority,
    nodeIds: difference.members.flatMap(
      (member) => nodes.find(({ manager }) => manager?.raftId === member)?.id ?? [],
    ),
  };
  for (const node of nodes) {
    if (node.manager === undefined) continue;
    const { raftId, address } = node.manager;
    // A node can be alive without its manager.
    const isOut = node.description?.conditions?.some(({ kind }) => kind === "manager") === true;
    const reachable = raftId === id || (!isOut && gossip.stateOf(node.id) === "alive");
    views.set(node.id, {
      leader: raftId === leader,
      learner: learners.has(raftId),
      reachability: reachable ? "reachable" : "unreachable",
      address,
      ...(agreedIndex !== undefined && { agreedIndex }),
      ...(stateDifference && stateDifference.nodeIds.length > 0 && { stateDifference }),
    });
  }
  return views;
}

/** The managers that agents can connect to. */
export function managerPeers(store: Pick<SwarmStore, "view">): readonly ManagerPeer[] {
  return [...store.view().listBy("node", "role", "member")].flatMap((node) =>
    node.manager === undefined ? [] : [{ nodeId: node.id, address: node.manager.address }],
  );
}
