import type { SnapshotTransfer } from "./diagnostics.ts";
import type { ElectionSettings } from "./options.ts";
import type { LogPosition } from "./recovery.ts";
import type { ProposalResult } from "./replica/proposals/proposals.ts";
import type { ConfState, NodeId, RaftStatus } from "@waggle/raft-core";
import type { PeerConnection } from "./network/connection.ts";
import type { ProposalPlace } from "./errors.ts";
import type { RaftNodeListener } from "./events.ts";
import type { MemberFormat, StateCheckStatus } from "./state-machine.ts";

/** Options to cancel a call. */
export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
}

/**
 * The node that becomes a member. `context` is application data for the `members` event, at most
 * 64 KiB.
 */
export interface NewMember {
  readonly id: NodeId;
  readonly context: Uint8Array;
}

/** Options of a call with a deadline. */
export interface ReadOptions extends CallOptions {
  /**
   * Timeout in milliseconds; then the call rejects with `timeout`. Default 5 000; 10 000 for
   * `submit` and `waitForLeader`; 600 000 for `snapshot`.
   */
  readonly timeoutMs?: number;
}

/** Writes that the disk has not completed. */
export interface StorageStatus {
  /** Number of writes that are not durable. */
  readonly pendingRequests: number;
  /** Bytes of entries in these writes. */
  readonly pendingBytes: number;
  /** How long the oldest write has waited for its sync, in milliseconds. */
  readonly waitingMs: number;
  /** Whether `waitingMs` exceeds `diskStallMs`. */
  readonly isStalled: boolean;
}

/** A copy of a node's state, for users and metrics. */
export interface RaftNodeStatus {
  readonly id: NodeId;
  /** The group's random ID, the same on all members. Undefined until a quorum has agreed on it. */
  readonly groupId: string | undefined;
  /**
   * `removed`: the node stopped because it is no longer a member. `failed`: its store or state
   * machine failed.
   */
  readonly state: "running" | "removed" | "stopped" | "failed";
  /** Undefined if no leader is known. */
  readonly leader: NodeId | undefined;
  readonly settings: ElectionSettings;
  /** Index of the last applied entry. */
  readonly applied: number;
  /**
   * The state of the core. A peer is `recentlyActive` if a message from it arrived within an
   * election timeout.
   */
  readonly core: RaftStatus;
  /** Peers with an open outgoing connection. */
  readonly connected: readonly NodeId[];
  readonly pendingProposals: number;
  readonly pendingProposalBytes: number;
  readonly pendingReads: number;
  /** Number of committed entries that wait for the state machine. */
  readonly applyQueueEntries: number;
  readonly applyQueueBytes: number;
  readonly storage: StorageStatus;
  readonly outboundBytes: number;
  readonly snapshotsSending: number;
  /** Snapshot transfers in progress. */
  readonly snapshotTransfers: readonly SnapshotTransfer[];
  /** Whether the members have the same state. It needs `stateHash` of the state machine. */
  readonly stateCheck: StateCheckStatus;
  /** The formats that all voters and learners support, in the order of their ids. */
  readonly memberFormats: readonly MemberFormat[];
}

/**
 * The outcome of a proposal. `applied`: it took effect exactly once. `lost`: it did not and never
 * will; a retry is safe. `forgotten`: its part of the log was deleted, so the outcome cannot be
 * determined. If you need it for longer, use client sessions.
 */
export type ProposalOutcome = "applied" | "lost" | "forgotten";

/** A member's position, and the age of its information. */
export interface StaleRead {
  /** Index of the last applied entry. */
  readonly index: number;
  /**
   * Milliseconds since the last message from the leader; 0 on the leader; undefined if no leader is
   * known. Changes that others committed since then, or that are not applied here yet, may be
   * missing. A leader that was cut off does not know it immediately.
   */
  readonly leaderHeardMs: number | undefined;
}

/** One period during which this node is the leader. */
export interface LeadershipTerm {
  /**
   * Aborts when the node learns that it is no longer the leader, or begins to stop. A node that is
   * frozen or cut off learns it late, when another leader may already work.
   */
  readonly signal: AbortSignal;
  /**
   * A fencing token: the term. Each later leader has a higher one. Send it with each write to
   * another system, which must refuse a token that is lower than the highest it has seen.
   */
  readonly token: number;
}

/** Work that only the leader may do. */
export type LeaderWork = (tenure: LeadershipTerm) => unknown;

/** What a task of {@link RaftNode.beforeStop} can still do. */
export interface StopContext {
  /** Like {@link RaftNode.submit}, which already rejects with `stopped`. */
  readonly submit: (data: Uint8Array) => Promise<ProposalResult>;
}

/** The last work of a member. It returns undefined if there is nothing to wait for. */
export type StopTask = (context: StopContext) => unknown;

/**
 * A running member of a Raft group. `R` is the result of its state machine. All methods reject with
 * RaftNodeError.
 */
export interface RaftNode<R = unknown> extends AsyncDisposable {
  readonly id: NodeId;
  /**
   * Replicates a copy of data (at least one byte). Resolves after it was applied on this node. Only
   * on the leader. Proposals made in the same event-loop iteration share one append.
   * @throws RaftNodeError `not-leader`, `overloaded`, `stopped`, `transfer-in-progress`,
   *   `leadership-lost`, `stopped-in-flight`, `aborted`, `not-a-member`, `invalid-argument`;
   *   `outcome` tells whether the entry may still take effect.
   */
  propose(data: Uint8Array, options?: CallOptions): Promise<ProposalResult<R>>;
  /**
   * Like `propose`, on any member: waits for a leader and forwards the data to it. Resolves after
   * it was applied on this node, with this node's result. It is sent again only if the earlier
   * attempt is certainly lost, so one call is applied at most once. Concurrent calls may be applied
   * in any order.
   * @throws RaftNodeError. `outcome` is `unknown` for `leadership-lost` and `stopped-in-flight`,
   *   and for `timeout` and `aborted` while the data is with a leader. It is `refused` otherwise,
   *   and for `overloaded`, `stopped`, `not-a-member` and `invalid-argument`. `place` is set only
   *   if the leader's response arrived.
   */
  submit(data: Uint8Array, options?: ReadOptions): Promise<ProposalResult<R>>;
  /**
   * Resolves to the leader as soon as one is known; immediately if one is. If it is this node, it
   * has applied all entries of earlier terms. The leader can change at any time afterwards.
   * @throws RaftNodeError `timeout`, `aborted`, `stopped`, `not-a-member`.
   */
  waitForLeader(options?: ReadOptions): Promise<NodeId>;
  /**
   * Calls `work` each time this node has become the leader and has applied all entries of earlier
   * terms; immediately if that is already the case. A call starts only when the previous one has
   * ended. Resolves when the node begins to stop or `options.signal` aborts, and the work has
   * ended.
   *
   * Errors of the work after its signal aborted are ignored. After `transfer-in-progress`, it is
   * called again if the transfer fails. In the work, use `propose(data, { signal })`: `submit`
   * would reach the next leader.
   * @throws any other error of the work. It is not called again, and the node stays the leader.
   */
  whileLeader(work: LeaderWork, options?: CallOptions): Promise<void>;
  /**
   * A linearizable read, on any member: resolves when this member has applied everything that was
   * committed in the group before the call. Returns the index of that state. Retried when the
   * leader changes.
   * @throws RaftNodeError `timeout`, `aborted`, `overloaded`, `stopped`, `not-a-member`.
   */
  read(options?: ReadOptions): Promise<number>;
  /**
   * Returns the local position without contacting other members, for reads that may return old
   * data. Never waits or fails.
   */
  readStale(): StaleRead;
  /**
   * Finds out what happened to a proposal with an unknown outcome. Pass the error's `place`. Works
   * on any member. Waits, like `read`, until this member can decide.
   * @throws RaftNodeError `timeout` (try again), `aborted`, `overloaded`, `stopped`,
   *   `not-a-member`.
   */
  outcomeOf(place: ProposalPlace, options?: ReadOptions): Promise<ProposalOutcome>;
  /**
   * Takes over an inbound connection with protocol `raft/1`, `raft-snapshot/1`, `raft-forward/1` or
   * `raft-members/1`. Closes others.
   * @param onSender - Gets the id that the other side names, before its first message is handled.
   *   Answers need a `dial` to that id, even if this member has missed its addition.
   */
  accept(connection: PeerConnection, onSender?: (id: NodeId) => void): void;
  /**
   * Makes a node a voter. Resolves to the members after the change was applied here. The node first
   * becomes a learner, which does not affect the quorum, and then a voter, once a round of
   * replication to it takes less than an election timeout. `context` is part of both changes and of
   * the `members` events on every member; default: empty.
   *
   * Like all membership changes, it works on any member (see `forwardMemberChanges`): a follower
   * passes it to the leader, and rejects with `not-leader` if none takes it within 10 s. A call on
   * the leader is never passed to the next one.
   *
   * After a failure or a leader change, repeat the same call: it continues where it stopped, and
   * resolves immediately if the node is a voter. After any rejection, the node may be a learner,
   * which is harmless.
   * @throws RaftNodeError `not-caught-up`, `not-leader`, `timeout`, `unsupported-change` (the id of
   *   a removed member, or a node of another group or too old for the state's format),
   *   `leadership-lost`, …
   */
  addMember(id: NodeId, context?: Uint8Array, options?: CallOptions): Promise<ConfState>;
  /**
   * Adds a learner, which receives the log and has no vote. Resolves to the members after the
   * change was applied here; immediately if the node is a learner or voter. The first half of
   * `addMember`.
   * @throws RaftNodeError `not-leader`, `timeout`, `unsupported-change`, `leadership-lost`, …
   */
  addLearner(id: NodeId, context?: Uint8Array, options?: CallOptions): Promise<ConfState>;
  /**
   * Makes a learner a voter once it has caught up; resolves immediately if it is a voter. The
   * second half of `addMember`, for learners of an earlier leader.
   * @throws RaftNodeError `not-caught-up`, `unsupported-change` (not a member, or too old for the
   *   state's format), `not-leader`, `leadership-lost`, …
   */
  promoteMember(id: NodeId, options?: CallOptions): Promise<ConfState>;
  /**
   * Makes a voter a learner; resolves immediately if it is one. A leader that is demoted steps
   * down, and the others elect one after an election timeout. To avoid this pause, transfer
   * leadership first.
   * @throws RaftNodeError `quorum-at-risk` as for a removal, `unsupported-change` (not a member, or
   *   the leader of two voters), `not-leader`, …
   */
  demoteMember(id: NodeId, options?: CallOptions): Promise<ConfState>;
  /**
   * Removes a member. Resolves to the members after the change was applied here; immediately if it
   * is not a member. The removed member stops by itself. Keep it running until then, or until this
   * call has resolved. With `forwardMemberChanges`, the leader of two voters first transfers
   * leadership, and passes its own removal on.
   * @throws RaftNodeError `quorum-at-risk` if too few voters are alive, before or after the
   *   removal; `not-leader`, …
   */
  removeMember(id: NodeId, options?: CallOptions): Promise<ConfState>;
  /**
   * Replaces a voter, dead or alive. Resolves to the members after the change was applied here. The
   * new node `by` first becomes a learner, as in `addMember`. Then a single change makes it a voter
   * and removes `old`. So the number of voters never changes, and after a failure the group has
   * either the old voters or the new ones.
   *
   * After a failure or a leader change, repeat the same call: it continues where it stopped, and
   * resolves immediately if everything is done. A leader can replace itself: it steps down at the
   * end, and the others elect a leader after an election timeout. To avoid this pause, transfer
   * leadership first.
   * @throws RaftNodeError `not-caught-up`, `quorum-at-risk` if too few voters are alive,
   *   `unsupported-change` if `old` is not a voter or `by` already is one or is too old for the
   *   state's format, `not-leader`, `leadership-lost`, …
   */
  replaceMember(
    old: NodeId,
    by: NewMember | Pick<NewMember, "id">,
    options?: CallOptions,
  ): Promise<ConfState>;
  /**
   * Transfers leadership to a voter; by default, to the one with the most complete log. Resolves to
   * the new leader. Meanwhile, the leader refuses new proposals (`transfer-in-progress`) and first
   * completes those in flight.
   * @throws RaftNodeError `timeout`, `not-leader` (no leader is known, or `to` is missing and this
   *   node is not the leader), `unsupported-change` (no suitable voter), `stopped`, `not-a-member`.
   */
  transferLeadership(to?: NodeId): Promise<NodeId>;
  /**
   * Stores a snapshot of all that this member has applied, unless it has one, and shortens the log.
   * Resolves to its position. Needs no leader.
   * @throws RaftNodeError `overloaded` (the disk is full), `timeout`, `aborted`, `stopped`,
   *   `not-a-member`; store errors.
   */
  snapshot(options?: ReadOptions): Promise<LogPosition>;
  /**
   * Returns a backup for `restoreGroup`, as in `pipeline(node.backup(), createWriteStream(path))`.
   * It has every command that any member confirmed before the call. Works on any member. When the
   * stream is first read, the node does a `read` and a `snapshot`, each with these options. The
   * stream throws their errors, and those of the store.
   */
  backup(options?: ReadOptions): AsyncIterable<Uint8Array>;
  status(): RaftNodeStatus;
  /** Subscribes to all events. Returns an unsubscribe function. */
  subscribe(listener: RaftNodeListener): () => void;
  /**
   * Adds a task that `stop` runs first, for last writes such as the release of a lock. `stop` waits
   * for it for 500 ms at most, and only while it reaches a leader or a majority. Errors are logged.
   * A node that fails or is removed runs no task. Returns a function that removes the task.
   */
  beforeStop(task: StopTask): () => void;
  /**
   * Stops the node. It runs the tasks of `beforeStop`, and a leader transfers leadership if another
   * voter is alive (together 1 s at most). Then it finishes the batch that is being applied, and
   * closes connections and store. Never rejects. Takes 13 s at most, even if state machine, peers
   * or disk hang. The store of a stalled disk stays locked until the disk answers. Idempotent.
   *
   * A removed node stops by itself, and this call waits for it: up to 5 s or four election timeouts
   * longer.
   */
  stop(): Promise<void>;
}
