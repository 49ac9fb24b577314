/** The Raft group as the control API needs it. Valid on the leader. */
export interface MembershipPort {
  /** Whether the member is a learner, which does not count in the quorum. */
  isLearner(raftId: number): boolean;
  /**
   * Makes a learner a voter. Waits until it has caught up, and resolves when the change is
   * committed. Does nothing for a voter. Rejects if the learner does not catch up; it then stays a
   * learner.
   */
  promoteManager(raftId: number): Promise<void>;
  /**
   * Whether the node is a member. It can be one before its node object says so. Without this
   * method, every node with the role manager counts as a member.
   */
  isMember?(nodeId: string): boolean;
  /** Whether a quorum of reachable members remains without this one. Call it only on the leader. */
  canRemoveManager(raftId: number): boolean;
  /**
   * Removes a member; resolves when the change is committed. Does nothing if the id is not a
   * member. If the leader itself is to be removed, it transfers leadership first and rejects: the
   * next leader continues.
   */
  removeManager(raftId: number): Promise<void>;
}
