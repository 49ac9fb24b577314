import type { Entry, EntryDraft, Snapshot } from "./entry.ts";
import type { LogIndex, NodeId, Term } from "./ids.ts";

interface Envelope {
  readonly from: NodeId;
  readonly to: NodeId;
  /**
   * The sender's term. In vote requests: the term of the election. 0 in proposals and read
   * requests, which have no term.
   */
  readonly term: Term;
}

/**
 * Leader → peer: entries after the position (`index`, `logTerm`), and the leader's commit index.
 */
export interface AppendMessage extends Envelope {
  readonly type: "append";
  readonly index: LogIndex;
  readonly logTerm: Term;
  readonly entries: readonly Entry[];
  readonly commit: LogIndex;
}

/**
 * Peer → leader: `index` is the last matching index. With `reject`, it is the refused index, and
 * `rejectHint` is where to try next.
 */
export interface AppendResponse extends Envelope {
  readonly type: "append-response";
  readonly index: LogIndex;
  readonly reject: boolean;
  readonly rejectHint: LogIndex;
  /** Term of the entry at `rejectHint`; 0 unless refused. */
  readonly logTerm: Term;
}

/**
 * Candidate → peer. `transfer` marks an election that the old leader requested; it overrides
 * leases.
 */
export interface VoteMessage extends Envelope {
  readonly type: "vote" | "pre-vote";
  readonly index: LogIndex;
  readonly logTerm: Term;
  readonly transfer: boolean;
  /**
   * Election priority of the sender, as in raft-rs: a whole number from 0 (neutral) to
   * `PRIORITY_MAX`.
   */
  readonly priority: number;
}

/**
 * Peer → candidate. The term of a granted pre-vote is the requested one; otherwise it is the
 * sender's own.
 */
export interface VoteResponse extends Envelope {
  readonly type: "vote-response" | "pre-vote-response";
  readonly reject: boolean;
}

/**
 * Leader → peer. `context` identifies the read round that the response confirms; empty when there
 * is none.
 */
export interface HeartbeatMessage extends Envelope {
  readonly type: "heartbeat";
  readonly commit: LogIndex;
  readonly context: Uint8Array;
}

/** Peer → leader. `context` is copied from the heartbeat. */
export interface HeartbeatResponse extends Envelope {
  readonly type: "heartbeat-response";
  readonly context: Uint8Array;
}

/**
 * Leader → a peer that needs compacted entries. The driver delivers the state that `snapshot`
 * identifies.
 */
export interface SnapshotMessage extends Envelope {
  readonly type: "snapshot";
  readonly snapshot: Snapshot;
}

/** Follower → leader: forwarded proposals. */
export interface ProposeMessage extends Envelope {
  readonly type: "propose";
  readonly entries: readonly EntryDraft[];
}

/** Leader → peer: start an election immediately (thesis, 3.10). */
export interface TimeoutNowMessage extends Envelope {
  readonly type: "timeout-now";
}

/** Any member → leader: transfer leadership to `from`. */
export interface TransferLeaderMessage extends Envelope {
  readonly type: "transfer-leader";
}

/** Follower → leader: requests a linearizable read. */
export interface ReadIndexMessage extends Envelope {
  readonly type: "read-index";
  readonly context: Uint8Array;
}

/** Leader → follower: the read identified by `context` may be served once `index` is applied. */
export interface ReadIndexResponse extends Envelope {
  readonly type: "read-index-response";
  readonly index: LogIndex;
  readonly context: Uint8Array;
}

/** All messages between members. */
export type Message =
  | AppendMessage
  | AppendResponse
  | VoteMessage
  | VoteResponse
  | HeartbeatMessage
  | HeartbeatResponse
  | SnapshotMessage
  | ProposeMessage
  | TimeoutNowMessage
  | TransferLeaderMessage
  | ReadIndexMessage
  | ReadIndexResponse;
