import type { RaftNode } from "@waggle/raft";
import { type Family, gauge } from "../../base/registry.ts";

/** Metrics of the Raft group that the Raft node does not register itself. `nodeIdOf` translates a Raft id. */
export function raftGroupMetrics(
  raft: Pick<RaftNode, "status">,
  nodeIdOf: (raftId: number) => string,
): Family[] {
  const core = () => raft.status().core;
  return [
    gauge("raft_term", "Current term", () => core().term),
    gauge("raft_last_index", "Index of the last entry of the log", () => core().lastIndex),
    gauge("raft_voters", "Managers that count in the quorum", () => core().confState.voters.length),
    gauge(
      "raft_learners",
      "Managers that do not count in the quorum yet",
      () => core().confState.learners.length,
    ),
    gauge(
      "raft_follower_lag_entries",
      "On the leader: committed entries that a manager has not stored yet",
      () => {
        const { id, commit, peers } = core();
        return peers
          .filter((peer) => peer.id !== id)
          .map((peer) => ({
            labels: { node_id: nodeIdOf(peer.id) || `raft-${peer.id}` },
            value: Math.max(0, commit - peer.match),
          }));
      },
    ),
  ];
}
