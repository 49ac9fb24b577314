import {
  type ConfChange,
  type ConfState,
  type Entry,
  isRaftError,
  type LogIndex,
  type NodeId,
  type Ready,
  type SnapshotMetadata,
  type StorageAppend,
} from "@waggle/raft-core";
import type { EventHub } from "../../events.ts";
import { isProposal } from "../../identity/entry-checksum.ts";
import type { Identity } from "../../identity/identity.ts";
import type { LogPosition } from "../../recovery.ts";
import type { NonMemberNotice } from "../../network/frames.ts";
import { confChangeOf } from "@waggle/raft-core/codec";
import type { Inbound } from "../../network/inbound.ts";
import { EMPTY_STATE_INDEX } from "../apply/applier.ts";
import type { DurableMembers } from "./durable-members.ts";
import { membersOf } from "../base/members.ts";
import type { ProposeDependencies } from "../proposals/propose.ts";
import type { Reads } from "../reads/reads.ts";
import { removedError } from "../base/call-errors.ts";
import { RemovalDetector } from "./removal-detector.ts";

/** Dependencies of {@link CommitHandler}. */
export interface CommitHandlerDependencies extends ProposeDependencies {
  readonly events: EventHub;
  readonly identity: Identity;
  readonly reports: { push(): void };
  readonly reads: Reads;
  readonly inbox: { isAlive(peer: NodeId): boolean };
  readonly inbound: Inbound;
}

/**
 * Passes committed entries and installed snapshots to the applier. Their membership changes take
 * effect immediately.
 */
export class CommitHandler {
  readonly removalDetector: RemovalDetector;
  readonly #replica: CommitHandlerDependencies;
  readonly #durableMembers: DurableMembers;
  #confState: ConfState;
  #membersAt: LogPosition;
  #queuedIndex: LogIndex;
  #lastProposal: Entry | undefined;
  #durableTerm: number;

  constructor(replica: CommitHandlerDependencies, durableMembers: DurableMembers) {
    const { core, options, leadership, inbox, links, reads, events } = replica;
    const { confState, applied, commit, term } = core.status();
    this.#replica = replica;
    this.#confState = confState;
    this.#membersAt = { index: applied, term: core.termAt(applied) ?? 0 };
    this.#queuedIndex = applied;
    this.#durableTerm = term;
    this.#durableMembers = durableMembers;
    this.removalDetector = new RemovalDetector(
      {
        id: core.id,
        electionTicks: options.electionTicks,
        hearsLeader: () => leadership.leader !== undefined && inbox.isAlive(leadership.leader),
        probeMembership: (peer) => links.probeMembership(peer),
        onRemoved: (index) => {
          options.logger.info("this node was removed from its group", { index });
          reads.stop(removedError());
          events.emit({ type: "removed", index });
        },
      },
      { index: applied, confState, commit },
    );
  }

  get confState(): ConfState {
    return this.#confState;
  }

  /** Index of the last entry that was passed to the applier. Its proposals will be settled. */
  get queuedIndex(): LogIndex {
    return this.#queuedIndex;
  }

  /** The last proposal that was passed to the applier. */
  get lastProposal(): Entry | undefined {
    return this.#lastProposal;
  }

  /** The position of the entry or snapshot that defined the current membership. */
  get membersAt(): LogPosition {
    return this.#membersAt;
  }

  get durableTerm(): number {
    return this.#durableTerm;
  }

  /**
   * Whether a remaining member has persisted the current membership, so that removed members may
   * shut down.
   */
  get areMembersSettled(): boolean {
    const { isRemoved, isStillNeeded } = this.removalDetector;
    return isRemoved ? !isStillNeeded : this.#durableMembers.areDurable;
  }

  queue({ committedEntries, storage }: Ready): void {
    const { core, applier, options } = this.#replica;
    for (const entry of committedEntries) {
      const change = confChangeOf(entry);
      if (change === undefined) continue;
      try {
        this.#setMembers(entry, core.applyConfChange(change), change);
      } catch (error) {
        // All members refuse it alike, because the result depends only on the members.
        if (!isRaftError(error)) throw error;
        options.logger.warn("refused a committed membership change", { error });
      }
    }
    const last = committedEntries.at(-1);
    if (last === undefined) return;
    // This is the member's first committed entry. Report it immediately, so that peers can detect a
    // later loss of its log.
    if (this.#queuedIndex <= EMPTY_STATE_INDEX) this.#replica.reports.push();
    this.#queuedIndex = last.index;
    this.#lastProposal = committedEntries.findLast(isProposal) ?? this.#lastProposal;
    if (committedEntries.some(({ kind }) => kind !== "normal")) this.#durableMembers.changed();
    applier.apply(committedEntries, this.#confState);
    // For Raft, queued entries count as applied: membership changes are applied immediately, and
    // the applier keeps the order.
    for (const request of storage) {
      if (request.type !== "storage-apply") continue;
      for (const response of request.responses) core.stepLocal(response);
    }
  }

  /** Handles a completed write. */
  written(request: StorageAppend): void {
    this.#durableTerm = request.hardState?.term ?? this.#durableTerm;
    if (this.#durableMembers.written(request)) this.#replica.inbound.notifyNonMembers();
    if (request.snapshot !== undefined) this.#restore(request.snapshot.metadata);
  }

  /**
   * Returns the notice for a peer that is not a member. There is none until the current membership
   * is durable.
   */
  nonMemberNoticeFor(peer: NodeId): NonMemberNotice | undefined {
    return this.#durableMembers.areDurable
      ? this.removalDetector.nonMemberNoticeFor(peer, this.#queuedIndex)
      : undefined;
  }

  #restore(metadata: SnapshotMetadata): void {
    const { proposals, inbound, applier } = this.#replica;
    // Whether the snapshot includes proposals of this node is unknown.
    proposals.onLeadershipLost(this.#queuedIndex);
    this.#queuedIndex = metadata.index;
    this.#setMembers(metadata, metadata.confState, undefined);
    inbound.notifyNonMembers();
    applier.restore(metadata);
  }

  #setMembers(
    { index, term }: Pick<SnapshotMetadata, "index" | "term">,
    confState: ConfState,
    change: ConfChange | undefined,
  ): void {
    const members = membersOf(confState);
    for (const id of membersOf(this.#confState)) {
      if (!members.has(id)) this.#replica.identity.noteRemoval(id, index);
    }
    this.#confState = confState;
    this.#membersAt = { index, term };
    this.#replica.links.retainMembers(members);
    this.#replica.events.emit({ type: "members", index, confState, change });
    this.removalDetector.changed(index, confState);
  }
}
