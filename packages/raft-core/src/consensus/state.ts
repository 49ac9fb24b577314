import type { ConfState, Entry } from "../entry.ts";
import type { NodeId, LogIndex, Term } from "../ids.ts";
import type { RaftLog } from "../log/raft-log.ts";
import type { Configuration } from "../membership/configuration.ts";
import type { AppendMessage, Message } from "../messages.ts";
import type { ResolvedOptions } from "../options.ts";
import type { Progress } from "../progress/progress.ts";
import type { InflightLimits } from "../raft.ts";
import type { ReadState, Role } from "../ready.ts";
import type { ReadQueue } from "./read-queue.ts";

/**
 * The whole state of one member. The functions in this folder work on it; it never leaves the
 * package.
 */
export interface CoreState {
  readonly id: NodeId;
  readonly options: ResolvedOptions;
  readonly log: RaftLog;

  term: Term;
  vote: NodeId;
  role: Role;
  leader: NodeId;

  /** Election priority; 0 is neutral. */
  priority: number;

  configuration: Configuration;
  /** `configuration` in the form for snapshots and status. */
  confState: ConfState;
  /**
   * Set while a received snapshot is being installed: the members as of the applied entries, which
   * the driver may still be applying. `configuration` already holds the members of the snapshot.
   */
  supersededConfiguration: Configuration | undefined;
  /** One per member, ascending by id; used on the leader only. */
  progress: Map<NodeId, Progress>;
  /** The limits set by `setInflightLimits`. */
  readonly inflightLimits: Map<NodeId, InflightLimits>;
  votes: Map<NodeId, boolean>;

  electionElapsed: number;
  heartbeatElapsed: number;
  electionTimeout: number;

  /** The node that leadership is being transferred to; 0 when there is no transfer. */
  transferee: NodeId;
  /** No membership change may be proposed until this index is applied. */
  pendingChangeIndex: LogIndex;
  uncommittedBytes: number;

  readonly reads: ReadQueue;
  readStates: ReadState[];
  readonly outbox: Outbox;
}

/** An append in the outbox. It may grow until a Ready returns it, and never after that. */
export interface WaitingAppend {
  readonly message: Omit<AppendMessage, "entries" | "commit"> & {
    readonly entries: Entry[];
    commit: LogIndex;
  };
  bytes: number;
}

/** Messages for the next Ready. */
export interface Outbox {
  messages: Message[];
  /** Messages to send after the disk write, in order; some are addressed to this node itself. */
  afterPersist: Message[];
  /** With `batchAppends`: the newest append to each peer in `messages`, which may still grow. */
  readonly waitingAppends: Map<NodeId, WaitingAppend>;
}

/** True when this node may campaign: it is a voter and has no snapshot left to install. */
export function isPromotable(state: CoreState): boolean {
  return (
    state.progress.has(state.id) &&
    !state.configuration.learners.has(state.id) &&
    state.log.unstable.snapshot === undefined
  );
}
