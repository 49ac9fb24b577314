// Members agree on the id of their group by single-decree Paxos, with Raft's terms as ballots. The
// election is the first phase, because each voter's report arrives before its vote. So the id needs
// no entry in the log.
import { randomUUID } from "node:crypto";
import type { NodeId, RaftStatus } from "@waggle/raft-core";
import { hasQuorum, membersOf } from "../replica/base/members.ts";
import type { GroupRecord } from "./record.ts";

/** Adopts the id of a peer, or else its proposal if that is newer. */
export function adoptGroupId(own: GroupRecord, { groupId, proposal }: GroupRecord): GroupRecord {
  if (own.groupId !== undefined) return own;
  if (groupId !== undefined) return { ...own, groupId, proposal: undefined };
  return (proposal?.term ?? 0) > (own.proposal?.term ?? 0) ? { ...own, proposal } : own;
}

/** The leader's part: proposes an id, and decides on it once a quorum has accepted it. */
export class GroupIdProposer {
  /** For each member, the last term in which it accepted the proposal of that term. */
  readonly #accepted = new Map<NodeId, number>();
  /** Members that are known to have no id. */
  readonly #withoutId = new Set<NodeId>();

  /**
   * Records the proposal that a member has persisted, and the term that the member was in
   * afterwards.
   */
  saved(member: NodeId, { groupId, proposal }: GroupRecord, term: number): void {
    if (groupId === undefined) this.#withoutId.add(member);
    if (proposal?.term === term) this.#accepted.set(member, term);
  }

  advance(record: GroupRecord, { role, term, confState }: RaftStatus): GroupRecord {
    if (record.groupId !== undefined || role !== "leader") return record;
    // Without founders, the log is older than its metadata. It may be a copy, and a member that is
    // down may still have the id.
    const isCertain = [...membersOf(confState)].every((id) => this.#withoutId.has(id));
    if (record.founders === undefined && !isCertain) return record;
    const { proposal = { id: randomUUID(), term: 0 } } = record;
    if (proposal.term < term) return { ...record, proposal: { id: proposal.id, term } };
    const isChosen =
      proposal.term === term && hasQuorum(confState, (id) => this.#accepted.get(id) === term);
    return isChosen ? { ...record, groupId: proposal.id, proposal: undefined } : record;
  }
}
