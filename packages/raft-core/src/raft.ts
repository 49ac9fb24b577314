import type { ConfChange } from "./conf-change.ts";
import type { ConfState, Entry, EntryDraft, HardState, SnapshotMetadata } from "./entry.ts";
import type { LogIndex, NodeId, Term } from "./ids.ts";
import type { Message } from "./messages.ts";
import type { Ready, Role } from "./ready.ts";
import type { LocalMessage } from "./storage-messages.ts";

/**
 * The persisted state that a member loads at startup. All empty for a node that joins an existing
 * group.
 */
export interface InitialState {
  readonly hardState: HardState | undefined;
  /** The newest snapshot, which also contains the members. */
  readonly snapshot: SnapshotMetadata | undefined;
  /** Entries without a gap, from the one after the snapshot or from an earlier one. */
  readonly entries: readonly Entry[];
}

/** The progress of a peer, as the leader knows it. */
export interface PeerStatus {
  readonly id: NodeId;
  /** The last entry that is known to be durable on the peer. */
  readonly match: LogIndex;
  /** The first entry of the next append. */
  readonly next: LogIndex;
  /**
   * `probe`: the leader searches for the end of the peer's log; `replicate`: appends are sent
   * without waiting for answers; `snapshot`: the peer needs a snapshot first.
   */
  readonly state: "probe" | "replicate" | "snapshot";
  /** The peer answered since the last quorum check. */
  readonly recentlyActive: boolean;
  readonly learner: boolean;
  /** True while only heartbeats are sent: the leader waits for a response. */
  readonly paused: boolean;
  /** Index of the snapshot that is being sent; 0 when there is none. */
  readonly pendingSnapshot: LogIndex;
  /** Number of unanswered appends. */
  readonly inflightAppends: number;
  /** The number or the bytes of unanswered appends reached the limit. */
  readonly inflightFull: boolean;
}

/** Limits for unanswered appends to one peer. */
export interface InflightLimits {
  /** Number of appends. */
  readonly appends: number;
  /** Bytes of their entries. The last append may exceed it. */
  readonly bytes: number;
}

/** A copy of the state, for logs and metrics. */
export interface RaftStatus {
  readonly id: NodeId;
  readonly role: Role;
  /** 0 when no leader is known. */
  readonly leader: NodeId;
  readonly term: Term;
  /** The node that this member voted for in `term`; 0 when it has not voted. */
  readonly vote: NodeId;
  /** The node that this leader transfers leadership to; 0 when there is no transfer. */
  readonly transferee: NodeId;
  /** The current election priority. */
  readonly priority: number;
  readonly commit: LogIndex;
  readonly applied: LogIndex;
  readonly lastIndex: LogIndex;
  /**
   * The term of the last entry. Of two logs, the one with the higher last term, then index, has all
   * committed entries.
   */
  readonly lastTerm: Term;
  /** The first entry in memory; `lastIndex` + 1 when there is none. */
  readonly firstIndex: LogIndex;
  /** The members, as of the applied entries. */
  readonly confState: ConfState;
  /** Empty unless this node leads. */
  readonly peers: readonly PeerStatus[];
}

/**
 * One member of a Raft group, without clock, disk or network. All methods are synchronous;
 * {@link RaftCore.ready} returns the effects as plain data.
 */
export interface RaftCore {
  readonly id: NodeId;
  /** Advances the clock by one tick. */
  tick(): void;
  /**
   * Handles a message from the network.
   * @throws RaftError `invalid-message` for what no correct peer sends; state unchanged.
   */
  step(message: Message): void;
  /** Starts an election immediately. No effect on a leader or a node that is not a voter. */
  campaign(): void;
  /**
   * Appends entries on the leader; elsewhere forwards them to it in one message. A proposal can be
   * lost with its leader or on the way, and the caller is not told: wait with a timeout.
   * @throws RaftError `no-leader`, `not-leader`, `transfer-in-progress`, `uncommitted-limit`,
   *   `not-a-member`, and `invalid-argument` for no data, or data that is not a `Uint8Array`; state
   *   unchanged.
   */
  propose(data: readonly Uint8Array[]): void;
  /**
   * Like `propose`, for entries of any kind. A membership change that is not possible now becomes
   * an empty entry, as it does when a follower forwards it.
   * @throws RaftError as `propose`, and `invalid-argument` when the data of a membership change
   *   cannot be decoded; state unchanged.
   */
  proposeEntries(entries: readonly EntryDraft[]): void;
  /**
   * Proposes a membership change. A follower only checks that the change is well-formed.
   * @throws RaftError as `propose`, and `change-in-flight`, `joint-configuration`, `not-joint`,
   *   `unsupported-change`; state unchanged.
   */
  proposeConfChange(change: ConfChange): void;
  /**
   * Applies a committed membership change and returns the new members.
   * @throws RaftError `unsupported-change`, `joint-configuration`, `not-joint` when the current
   *   members do not allow it; state unchanged. The entry still counts as applied: all members
   *   refuse it alike.
   */
  applyConfChange(change: ConfChange): ConfState;
  /**
   * Requests a linearizable read. The response is a `ReadState` with the same context in a Ready of
   * this node. The request can be lost with its leader or on the way: repeat it after a while.
   * @throws RaftError `no-leader`, `read-limit`; state unchanged.
   */
  readIndex(context: Uint8Array): void;
  /**
   * On the leader: replicates all entries to `to`, then asks it to campaign. Ends after one
   * election timeout at the latest. Without `to`, the leader chooses the voter with the most
   * entries, preferring those that answered recently.
   *
   * Elsewhere: forwards the request to the leader, which ignores it when it is not possible. `to`
   * is then required, because the message has no form for "any voter".
   * @throws RaftError `no-leader`, `not-leader` (without `to`), `no-transferee`,
   *   `unsupported-transfer`, and `invalid-argument` for an invalid node id; state unchanged.
   */
  transferLeadership(to?: NodeId): void;
  /**
   * Changes the election priority, from the next vote on (see `RaftOptions.priority`).
   * @throws RaftError `invalid-argument`; state unchanged.
   */
  setPriority(priority: number): void;
  /**
   * On a follower: forgets the leader because it is known to be dead, so that this node can vote
   * before the leader's lease ends. No effect on other roles, nor with lease reads, which rely on
   * that lease.
   */
  forgetLeader(): void;
  /**
   * Reports that another member knows that this entry is committed. If the log has it, the commit
   * index moves there, and a candidate becomes a follower. Without this call, a member that has
   * missed the commit of a membership change needs the votes of the old members. No effect on a
   * leader.
   */
  learnCommit(index: LogIndex, term: Term): void;
  /**
   * Reports that a message to `id` was not delivered. The leader probes the end of that peer's log
   * again. No effect on other roles.
   */
  reportUnreachable(id: NodeId): void;
  /**
   * Reports whether a snapshot was delivered to `id`. Call this exactly once per snapshot, even if
   * late: until then the leader sends the peer nothing else, unless the peer answers by itself. No
   * effect on other roles.
   */
  reportSnapshot(id: NodeId, outcome: "finished" | "failed"): void;
  /**
   * Changes the in-flight limits of one peer, in place of `maxInflightAppends` and
   * `maxInflightBytes`. Omitted limits stay as they are. If more is in flight than a smaller window
   * allows, nothing new is sent until enough of it is acknowledged; a larger window is used
   * immediately. The limits apply on the node where this is called, across elections and snapshots,
   * until `id` leaves the group or the node restarts. No effect when `id` is not a member. Like
   * `adjust_max_inflight_msgs` of raft-rs.
   * @throws RaftError `invalid-argument` unless both are whole numbers, `appends` at least 1 and
   *   `bytes` at least `maxBytesPerAppend`.
   */
  setInflightLimits(id: NodeId, limits: Partial<InflightLimits>): void;
  /**
   * Term of the entry at an index; undefined when the index is compacted or after the last entry.
   * Final once the index is committed.
   */
  termAt(index: LogIndex): Term | undefined;
  /**
   * Compacts the log. Call this when a snapshot of the application at `metadata` is durable. Drops
   * the entries up to and including `through` from memory. Keep some thousand entries before the
   * snapshot, so that peers that are a little behind do not need a snapshot.
   * @throws RaftError `invalid-argument` unless `through` ≤ `metadata.index` ≤ applied, the term is
   *   that of the entry at `metadata.index`, and the members are valid; state unchanged.
   */
  compact(metadata: SnapshotMetadata, through: LogIndex): void;
  /** True when `ready()` would return effects. Always false between `ready()` and `advance()`. */
  hasReady(): boolean;
  /**
   * Returns the effects collected so far. {@link Ready} describes what to do with them.
   * @throws RaftError `out-of-turn` before `advance()` was called for the last one; state
   *   unchanged.
   */
  ready(): Ready;
  /**
   * With `asyncStorageWrites`: delivers a response of a storage request that is addressed to this
   * node. Deliver each exactly once.
   * @throws RaftError `invalid-argument` for a response to another node, and always without that
   *   option; state unchanged.
   */
  stepLocal(message: LocalMessage): void;
  /**
   * Reports that everything in the last `ready()` is done.
   * @throws RaftError `out-of-turn` without a `ready()`, and always with `asyncStorageWrites`;
   *   state unchanged.
   */
  advance(): void;
  /**
   * Returns a copy of the state. It iterates over all members, so do not call it for every message.
   */
  status(): RaftStatus;
}
