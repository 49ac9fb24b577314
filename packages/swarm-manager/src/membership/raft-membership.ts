import { ControlError } from "../errors.ts";
import type { MembershipPort } from "../ports/membership.ts";
import type { PeerDirectory } from "./peer-directory.ts";
import type { RaftPort } from "../ports/raft.ts";

/** Adapts a {@link RaftPort} for the control API and the role reconciler. */
export function createRaftMembership(
  raft: RaftPort,
  peers: Pick<PeerDirectory, "all">,
): MembershipPort {
  return {
    isMember: (id) =>
      peers.all().some(({ nodeId, raftId }) => nodeId === id && isRaftMember(raft, raftId)),
    isLearner: (raftId) => raft.status().core.confState.learners.includes(raftId),
    promoteManager: async (raftId) => {
      await raft.promoteMember(raftId);
    },
    canRemoveManager: (raftId) => {
      const { id, core } = raft.status();
      const { learners, voters } = core.confState;
      if (learners.includes(raftId)) return true;
      const isReachable = (voter: number): boolean =>
        voter === id || core.peers.some((peer) => peer.id === voter && peer.recentlyActive);
      const hasQuorum = (group: readonly number[]): boolean =>
        group.filter(isReachable).length > group.length / 2;
      // The current voters must agree to the removal, and the remaining ones must be able to
      // continue.
      return hasQuorum(voters) && hasQuorum(voters.filter((voter) => voter !== raftId));
    },
    removeManager: async (raftId) => {
      if (raftId === raft.status().id) {
        await raft.transferLeadership();
        throw new ControlError(
          "unavailable",
          "leadership was transferred; the next leader removes this manager",
        );
      }
      await raft.removeMember(raftId);
    },
  };
}

/** Whether the node is a member of the group, as voter or learner. */
export function isRaftMember(raft: Pick<RaftPort, "status">, raftId: number): boolean {
  const { voters, learners } = raft.status().core.confState;
  return voters.includes(raftId) || learners.includes(raftId);
}
