import type { ConfState, LogIndex, NodeId } from "@waggle/raft-core";
import type { NonMemberNotice } from "../../network/frames.ts";
import { FORMER_MEMBERS_MAX } from "../../limits.ts";
import { hasQuorum, membersOf } from "../base/members.ts";
import type { Monitor } from "../base/monitor.ts";

/** Dependencies of a {@link RemovalDetector}. */
export interface RemovalDetectorDependencies {
  readonly id: NodeId;
  readonly electionTicks: number;
  /** Whether the node knows a leader and heard from it recently. */
  readonly hearsLeader: () => boolean;
  /**
   * Asks a peer whether this node is a member. The peer responds only if this node is not a member.
   */
  readonly probeMembership: (peer: NodeId) => void;
  /** Called once, when the node was removed by this entry or an earlier one, and may stop. */
  readonly onRemoved: (index: LogIndex) => void;
}

/**
 * Detects that this node was removed from its group. Normally the node finds the removal in its own
 * log. A node that was partitioned at that time receives no more entries, so it probes the other
 * members. A peer that does not count it as a member responds with a non-member notice (a verdict),
 * which carries the index of the last entry that the peer has applied.
 *
 * The peer may not have applied the addition of this node yet. A verdict therefore counts only if
 * its index is not below that of an entry at which this node was a member. Then the node was
 * removed in between. That is final, because ids are never reused. The rule holds for every term,
 * during a joint change (whose members are those of both halves) and after a snapshot, because all
 * nodes take their members from committed entries, in the same order. A joining node that does not
 * know of its own addition accepts only verdicts of peers that have seen it removed.
 *
 * A learner must have seen the removal too. It may have been added by mistake with the log of
 * another group, whose indexes say nothing about this one.
 */
export class RemovalDetector implements Monitor {
  readonly #deps: RemovalDetectorDependencies;
  #confState: ConfState;
  #members: ReadonlySet<NodeId>;
  /** The earliest entry at which this node is known to have been a member. */
  #joinedBy: number | undefined;
  /** The entries up to this one were committed before this process started. */
  readonly #replayedIndex: LogIndex;
  #removedAt: LogIndex | undefined;
  #isReleased = false;
  /** Members that this node has seen removed, the latest last. */
  readonly #removedMembers = new Set<NodeId>();
  /** Peers that reported the removal of this node. */
  readonly #confirmedBy = new Set<NodeId>();
  /** Learners that seem to have the log of another group. */
  readonly #foreignLearners = new Set<NodeId>();
  #ticks = 0;

  constructor(
    deps: RemovalDetectorDependencies,
    start: { index: LogIndex; confState: ConfState; commit: LogIndex },
  ) {
    this.#deps = deps;
    this.#replayedIndex = start.commit;
    this.#confState = start.confState;
    this.#members = membersOf(start.confState);
    if (this.#members.has(deps.id)) this.joinedBy(start.index);
  }

  get isRemoved(): boolean {
    return this.#removedAt !== undefined;
  }

  /**
   * Whether this node may be the only one to know that its removal is committed. Without it, the
   * others might then never elect a leader. Once one of them knows, that one tells the rest.
   */
  get isStillNeeded(): boolean {
    return this.isRemoved && !this.#isReleased;
  }

  /**
   * Whether some other voter has not yet confirmed the removal. Until then that voter may need this
   * node's vote to elect a leader.
   */
  get isUnconfirmed(): boolean {
    const { voters, votersOutgoing } = this.#confState;
    return this.#unaware().some((id) => voters.includes(id) || votersOutgoing.includes(id));
  }

  /**
   * The response to a peer's probe; undefined if the peer is a member. `index` is the last entry
   * that is applied here. Also undefined while this node does not know of its own addition.
   */
  nonMemberNoticeFor(peer: NodeId, index: LogIndex): NonMemberNotice | undefined {
    if (this.#joinedBy === undefined || this.#members.has(peer)) return undefined;
    return { index, wasRemoved: this.#removedMembers.has(peer) };
  }

  /**
   * Whether a learner appears to have another group's log: it reported that this node is not a
   * member at an index where it was one.
   */
  isForeignLearner(peer: NodeId): boolean {
    return this.#foreignLearners.has(peer);
  }

  /** Records that this node was a member at this committed entry. */
  joinedBy(index: LogIndex): void {
    this.#joinedBy = Math.min(this.#joinedBy ?? index, index);
  }

  /** Records the members as of this entry. */
  changed(index: LogIndex, confState: ConfState): void {
    const { id } = this.#deps;
    const before = this.#members;
    const wasVoter = [...this.#confState.voters, ...this.#confState.votersOutgoing].includes(id);
    const wasInEachQuorum = !hasQuorum(this.#confState, (voter) => voter !== id);
    const isNeeded = index > this.#replayedIndex ? wasVoter : wasInEachQuorum;
    this.#confState = confState;
    this.#members = membersOf(confState);
    for (const member of before) if (!this.#members.has(member)) this.#removedMembers.add(member);
    for (const peer of this.#foreignLearners) {
      if (!this.#members.has(peer)) this.#foreignLearners.delete(peer);
    }
    for (const oldest of this.#removedMembers) {
      if (this.#removedMembers.size <= FORMER_MEMBERS_MAX) break;
      this.#removedMembers.delete(oldest);
    }
    if (this.#members.has(id)) this.joinedBy(index);
    else if (before.has(id)) this.#remove(index, isNeeded);
  }

  /** Handles the verdict of a peer that does not count this node as a member. */
  handleNonMemberNotice(peer: NodeId, { index, wasRemoved }: NonMemberNotice): void {
    const isLater = this.#joinedBy !== undefined && index >= this.#joinedBy;
    if (!wasRemoved && !isLater) return;
    const { voters, votersOutgoing } = this.#confState;
    if (!wasRemoved && !this.isRemoved && ![...voters, ...votersOutgoing].includes(peer)) {
      if (this.#members.has(peer)) this.#foreignLearners.add(peer);
      return;
    }
    this.#confirmedBy.add(peer);
    this.#remove(index, false);
  }

  /**
   * Once per election timeout, probes the members if no leader is heard or this node was removed.
   * Vote requests are not enough: all voters that the node knows may have been removed, too.
   */
  tick(): void {
    this.#ticks += 1;
    if (this.#ticks % this.#deps.electionTicks !== 0) return;
    if (this.isRemoved || !this.#deps.hearsLeader()) this.#probeMembers();
  }

  #remove(index: LogIndex, isNeeded: boolean): void {
    if (this.#isReleased) return;
    this.#removedAt ??= index;
    this.#isReleased = !isNeeded;
    if (this.#isReleased) this.#deps.onRemoved(this.#removedAt);
    this.#probeMembers();
  }

  #probeMembers(): void {
    for (const member of this.#unaware()) this.#deps.probeMembership(member);
  }

  /** Other members that have not confirmed the removal. */
  #unaware(): readonly NodeId[] {
    return [...this.#members].filter((id) => id !== this.#deps.id && !this.#confirmedBy.has(id));
  }
}
