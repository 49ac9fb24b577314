import type { RaftNode } from "@waggle/raft";
import type { LocalMember } from "./local-member.ts";
import { memberIdsOf, voterIdsOf } from "./member-ids.ts";
import {
  describeJoining,
  describeMissingMajority,
  describeMissingVoters,
  describeRivals,
} from "./problems.ts";

/**
 * Greets the peers that this member has a reason to greet, so that a complete group is silent.
 * Returns what the member lacks, if anything.
 */
export function checkPeers(member: LocalMember, raft: RaftNode): string | undefined {
  const { peers } = member;
  const { leader, core } = raft.status();
  const isVoter = voterIdsOf(raft).includes(raft.id);
  const lacksContact = member.members.length < memberIdsOf(raft).length;
  if (!isVoter || leader === undefined || lacksContact) peers.greet(peers.addresses);
  if (!isVoter) return describeJoining(member);
  if (leader === undefined) return describeRivals(member) ?? describeMissingMajority(member, raft);
  if (leader !== raft.id) return undefined;
  // A member that is wiped may have an outdated list. This greeting keeps it from founding a group.
  const silent = core.peers
    .filter(({ id, recentlyActive }) => id !== raft.id && !recentlyActive)
    .map(({ id }) => id);
  peers.greet([...peers.callers, ...silent.flatMap((id) => peers.contactOf(id)?.address ?? [])]);
  return describeRivals(member) ?? describeMissingVoters(member, silent);
}
