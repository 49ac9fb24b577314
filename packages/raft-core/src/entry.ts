import type { LogIndex, NodeId, Term } from "./ids.ts";

/** The type of an entry's data: application bytes, or a membership change (V1 or V2 encoding). */
export type EntryKind = "normal" | "conf-change" | "conf-change-v2";

/**
 * One entry of the replicated log. Neither the core nor the caller may change it once it was passed
 * on.
 */
export interface Entry {
  readonly kind: EntryKind;
  readonly term: Term;
  readonly index: LogIndex;
  /** Empty for the entry that a new leader appends to commit earlier ones. */
  readonly data: Uint8Array;
}

/** An entry without its position in the log. */
export type EntryDraft = Pick<Entry, "kind" | "data">;

/**
 * The part of the state that must be durable before messages that depend on it are sent (Raft
 * paper, figure 2).
 */
export interface HardState {
  readonly term: Term;
  /** The node that this member voted for in `term`; 0 when it has not voted. */
  readonly vote: NodeId;
  readonly commit: LogIndex;
}

/** The members of a group, as of an applied entry. Lists are ascending. */
export interface ConfState {
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  /** Voters of the outgoing half of a joint configuration; empty outside of one. */
  readonly votersOutgoing: readonly NodeId[];
  /** Voters that become learners once the joint configuration is left. */
  readonly learnersNext: readonly NodeId[];
  /** The leader leaves this joint configuration automatically. */
  readonly autoLeave: boolean;
}

/** Identifies the state in a snapshot: the result of all entries up to and including `index`. */
export interface SnapshotMetadata {
  readonly index: LogIndex;
  readonly term: Term;
  readonly confState: ConfState;
}

/**
 * A snapshot. The core does not read `data`: a driver that sends the state separately puts a
 * reference there, or nothing.
 */
export interface Snapshot {
  readonly metadata: SnapshotMetadata;
  readonly data: Uint8Array;
}
