import type { ConfState, NodeId } from "@waggle/raft-core";

/**
 * All members that receive the log: voters of both configurations, learners, and future learners.
 */
export function membersOf(confState: ConfState): ReadonlySet<NodeId> {
  return new Set([
    ...confState.voters,
    ...confState.votersOutgoing,
    ...confState.learners,
    ...confState.learnersNext,
  ]);
}

/** Size of a quorum. */
export function quorumOf(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1;
}

/**
 * Whether the voters that meet a condition are a quorum, in both halves of a joint configuration.
 */
export function hasQuorum(
  { voters, votersOutgoing }: ConfState,
  condition: (voter: NodeId) => boolean,
): boolean {
  const isMet = (half: readonly NodeId[]): boolean =>
    half.filter(condition).length >= quorumOf(half.length);
  return isMet(voters) && (votersOutgoing.length === 0 || isMet(votersOutgoing));
}
