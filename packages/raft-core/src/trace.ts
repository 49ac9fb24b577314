import type { ConfChange } from "./conf-change.ts";
import type { ConfState } from "./entry.ts";
import type { UnsupportedChange, UnsupportedTransfer } from "./errors.ts";
import type { LogIndex, NodeId, Term } from "./ids.ts";
import type { Message } from "./messages.ts";
import type { PeerStatus } from "./raft.ts";
import type { Role } from "./ready.ts";

/** The end of a log. */
interface LogEnd {
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
}

/** A position in a log. */
interface Position {
  readonly index: LogIndex;
  readonly logTerm: Term;
}

/** A message whose term differs from this node's. */
interface OtherTerm {
  readonly message: Message["type"];
  readonly from: NodeId;
  readonly term: Term;
  readonly messageTerm: Term;
}

/** A received snapshot, and the log after handling it. */
interface SnapshotTaken extends LogEnd {
  readonly commit: LogIndex;
  readonly index: LogIndex;
  readonly term: Term;
}

/** The core was created. Follows the first `members` and `role` events. */
export interface StartedTrace extends LogEnd {
  readonly type: "started";
  readonly voters: readonly NodeId[];
  readonly term: Term;
  readonly commit: LogIndex;
  readonly applied: LogIndex;
}

/**
 * Why a vote was refused.
 *
 * - `already-voted`: this node voted for another candidate.
 * - `leader-known`: there is a leader in this term.
 * - `log-behind`: the candidate's log is behind.
 * - `priority`: the logs are equal, and this node has the higher priority.
 * - `earlier-term`: the request is for an earlier term.
 */
export type VoteRefusal =
  | "already-voted"
  | "leader-known"
  | "log-behind"
  | "priority"
  | "earlier-term";

/** Events of roles, elections and terms. */
export type ElectionTrace =
  | {
      readonly type: "role";
      readonly role: Role;
      readonly term: Term;
      readonly leader: NodeId;
    }
  /** The leader did not hear from a quorum and steps down. */
  | { readonly type: "quorum-lost" }
  | {
      readonly type: "campaign-refused";
      readonly reason: "already-leader" | "not-promotable" | "pending-change" | "terms-exhausted";
      readonly term: Term;
    }
  /** `term` is the one before the election. */
  | { readonly type: "campaign-started"; readonly term: Term }
  | ({
      readonly type: "vote-requested";
      readonly to: NodeId;
      readonly pre: boolean;
      readonly term: Term;
    } & LogEnd)
  | {
      readonly type: "vote-received";
      readonly from: NodeId;
      readonly pre: boolean;
      readonly granted: boolean;
      readonly term: Term;
    }
  | {
      readonly type: "votes-counted";
      readonly pre: boolean;
      readonly granted: number;
      readonly rejected: number;
    }
  /**
   * `vote` is the one before the response. `lastIndex` and `lastTerm` are this node's; `index` and
   * `logTerm` are the candidate's.
   */
  | ({
      readonly type: "vote-answered";
      readonly candidate: NodeId;
      readonly pre: boolean;
      readonly granted: boolean;
      /** Undefined when the vote was granted. */
      readonly refusal: VoteRefusal | undefined;
      readonly term: Term;
      readonly vote: NodeId;
    } & LogEnd &
      Position)
  /** A vote request was not answered, because this node heard from a leader recently. */
  | ({
      readonly type: "vote-ignored";
      readonly candidate: NodeId;
      readonly pre: boolean;
      readonly term: Term;
      readonly vote: NodeId;
      readonly remainingTicks: number;
    } & LogEnd &
      Position)
  /** `term` is this node's term before the message. */
  | ({ readonly type: "later-term" } & OtherTerm)
  | ({ readonly type: "earlier-term" } & OtherTerm)
  /** A write that was requested in an earlier term is done. Its log position is ignored. */
  | { readonly type: "earlier-write"; readonly term: Term; readonly messageTerm: Term }
  | {
      readonly type: "timeout-now";
      readonly from: NodeId;
      readonly role: Role;
      readonly term: Term;
      readonly outcome: "campaigns" | "ignored";
    };

/** Why a membership change cannot be proposed now. */
export type ChangeObstacle =
  | { readonly kind: "unapplied"; readonly index: LogIndex; readonly applied: LogIndex }
  | { readonly kind: "joint" }
  | { readonly kind: "not-joint" }
  | { readonly kind: "unsupported"; readonly reason: UnsupportedChange };

/** Events of proposals and membership changes. */
export type ProposalTrace =
  | {
      readonly type: "proposal-dropped";
      readonly reason:
        | "no-leader"
        | "not-forwarded"
        | "not-a-member"
        | "transfer-in-progress"
        | "uncommitted-limit";
      readonly term: Term;
      readonly leader: NodeId;
      readonly transferee: NodeId;
    }
  /** An empty entry was appended instead. */
  | {
      readonly type: "change-refused";
      readonly change: ConfChange;
      readonly confState: ConfState;
      readonly obstacle: ChangeObstacle;
    }
  | {
      readonly type: "auto-leave";
      readonly confState: ConfState;
      readonly outcome: "proposed" | "dropped";
    }
  | { readonly type: "members"; readonly confState: ConfState }
  | { readonly type: "commit"; readonly index: LogIndex; readonly term: Term };

/** Events of the leader and its peers. `peer` is a copy from the time of the event. */
export type ReplicationTrace =
  | { readonly type: "unknown-peer"; readonly from: NodeId }
  /** A response from a node that is not a member was ignored. */
  | {
      readonly type: "answer-dropped";
      readonly message: Message["type"];
      readonly from: NodeId;
    }
  | {
      readonly type: "append-refused";
      readonly from: NodeId;
      readonly index: LogIndex;
      readonly hint: LogIndex;
      readonly hintTerm: Term;
    }
  | { readonly type: "peer-decreased"; readonly peer: PeerStatus }
  | { readonly type: "peer-recovered"; readonly peer: PeerStatus }
  | { readonly type: "peer-unreachable"; readonly peer: PeerStatus }
  | { readonly type: "peer-paused"; readonly peer: PeerStatus }
  | {
      readonly type: "snapshot-reported";
      readonly peer: PeerStatus;
      readonly outcome: "finished" | "failed";
    }
  /** The peer is silent. It gets a snapshot when it answers. */
  | { readonly type: "snapshot-deferred"; readonly to: NodeId }
  | {
      readonly type: "snapshot-sent";
      readonly peer: PeerStatus;
      readonly firstIndex: LogIndex;
      readonly commit: LogIndex;
      readonly index: LogIndex;
      readonly term: Term;
    };

/** Events of this node's log. */
export type LogTrace =
  /** `ownTerm` is this node's term at `index`; 0 when there is no such entry. */
  | ({
      readonly type: "append-rejected";
      readonly from: NodeId;
      readonly ownTerm: Term;
    } & Position)
  | {
      readonly type: "conflict-found";
      readonly index: LogIndex;
      readonly existingTerm: Term;
      readonly conflictingTerm: Term;
    }
  /**
   * Entries from `index` on are replaced. `all`: these include every entry that is not durable yet.
   */
  | { readonly type: "tail-replaced"; readonly index: LogIndex; readonly all: boolean }
  /**
   * A finished write was ignored, because the log has changed since. `ownTerm` is the term at
   * `index`; 0 when there is none.
   */
  | {
      readonly type: "write-ignored";
      readonly reason: "missing" | "snapshot" | "other-term";
      readonly index: LogIndex;
      readonly term: Term;
      readonly ownTerm: Term;
    }
  /** The log before the snapshot is restored. */
  | {
      readonly type: "restore-started";
      readonly commit: LogIndex;
      readonly applied: LogIndex;
      readonly applying: LogIndex;
      readonly unstableFrom: LogIndex;
      readonly unwrittenFrom: LogIndex;
      readonly unstableCount: number;
      readonly index: LogIndex;
      readonly term: Term;
    }
  /**
   * `snapshot-known`: the log already has all entries of the snapshot; only the commit index moves.
   */
  | ({ readonly type: "snapshot-restored" } & SnapshotTaken)
  | ({ readonly type: "snapshot-known" } & SnapshotTaken)
  | {
      readonly type: "snapshot-answered";
      readonly commit: LogIndex;
      readonly index: LogIndex;
      readonly term: Term;
      readonly restored: boolean;
    };

/** Events of leadership transfers, forgotten leaders and reads. */
export type LeadershipTrace =
  | {
      readonly type: "transfer";
      readonly to: NodeId;
      readonly term: Term;
      /** `superseded`: another transfer replaced this one. */
      readonly outcome: "started" | "aborted" | "superseded";
    }
  | {
      readonly type: "transfer-ignored";
      readonly to: NodeId;
      readonly term: Term;
      readonly reason: UnsupportedTransfer | "in-progress" | "no-leader";
    }
  | {
      readonly type: "timeout-now-sent";
      readonly to: NodeId;
      readonly when: "at-once" | "caught-up";
    }
  | { readonly type: "leader-forgotten"; readonly leader: NodeId; readonly term: Term }
  | { readonly type: "forget-refused" }
  /** No leader is known that the read could be forwarded to. */
  | { readonly type: "read-dropped"; readonly role: Role; readonly term: Term }
  /**
   * The leader does not answer a peer's read: too many reads wait, or the peer was removed
   * meanwhile.
   */
  | {
      readonly type: "read-refused";
      readonly from: NodeId;
      readonly reason: "read-limit" | "not-a-member";
    };

/** An event inside the core, for logs and tests. Nothing depends on it. */
export type RaftTrace =
  | StartedTrace
  | ElectionTrace
  | ProposalTrace
  | ReplicationTrace
  | LogTrace
  | LeadershipTrace
  /** A message was queued for the next Ready. */
  | { readonly type: "sent"; readonly message: Message };

/** Called during a call to the core. Must not throw or call the core. */
export type RaftTracer = (event: RaftTrace) => void;
