import { type Callbacks, guardCallbacks } from "./callbacks.ts";
import { STANDARD, type WireFormat } from "./codec/format.ts";
import type { WideIds } from "./codec/wide-ids.ts";
import { RaftOptionsError } from "./errors.ts";
import { isMemberId, type LogIndex, type NodeId } from "./ids.ts";
import { PRIORITY_MAX } from "./limits.ts";
import type { InitialState } from "./raft.ts";
import type { RaftTracer } from "./trace.ts";

const MIB = 1024 * 1024;

/**
 * Ticks without a message from the leader after which a member may campaign. A random delay of up
 * to as many ticks is added.
 */
export const ELECTION_TICKS_DEFAULT = 10;
/** Ticks between two heartbeats. */
export const HEARTBEAT_TICKS_DEFAULT = 1;
/**
 * Default size limit of an append: large enough to saturate a link, small enough not to delay
 * heartbeats.
 */
export const BYTES_PER_APPEND_MAX_DEFAULT: number = MIB;
/** Default in-flight window: enough for a thousand appends per second at a latency of 250 ms. */
export const INFLIGHT_APPENDS_MAX_DEFAULT = 256;
/** Bounds the send buffers that a slow peer can fill. */
export const INFLIGHT_BYTES_MAX_DEFAULT: number = 32 * MIB;
/** Bounds the uncommitted entries while no quorum answers. */
export const UNCOMMITTED_BYTES_MAX_DEFAULT: number = 64 * MIB;
/** Default size limit of a batch of committed entries, which keeps each apply short. */
export const COMMITTED_BYTES_PER_READY_MAX_DEFAULT: number = 4 * MIB;

/** Options of one member. All members should use the same ticks, `preVote` and `checkQuorum`. */
export interface RaftOptions {
  /** Id of this member. Never reuse the id of another member, even a former one. */
  readonly id: NodeId;
  /** The state from the store; use `bootstrapState` for the first members of a new group. */
  readonly initial: InitialState;
  /**
   * Election timeout in ticks; default 10; must be greater than `heartbeatTicks`. Ten times the
   * heartbeat interval tolerates a few lost messages.
   */
  readonly electionTicks?: number;
  /** Heartbeat interval in ticks; default 1. For more frequent heartbeats, tick more often. */
  readonly heartbeatTicks?: number;
  /**
   * Whether to request pre-votes before incrementing the term, so that a partitioned member does
   * not disrupt the group. Default true.
   */
  readonly preVote?: boolean;
  /**
   * Whether a leader that loses contact with a quorum steps down, and members that recently heard
   * from a leader ignore vote requests. Default true.
   */
  readonly checkQuorum?: boolean;
  /**
   * Bytes of entries in one append; default 1 MiB. An append with a single entry may be larger. For
   * how sizes are counted, see `maxUncommittedBytes`.
   */
  readonly maxBytesPerAppend?: number;
  /** Unanswered appends per peer; default 256. */
  readonly maxInflightAppends?: number;
  /**
   * Bytes of entries in unanswered appends per peer; default 32 MiB; at least `maxBytesPerAppend`.
   * The last append may exceed it. `RaftCore.setInflightLimits` changes both limits of a peer at
   * run time.
   */
  readonly maxInflightBytes?: number;
  /**
   * Whether to merge new entries into the append already queued for a peer, up to
   * `maxBytesPerAppend`, so that many small proposals between two Readys are sent as one message.
   * Like `batch_append` in raft-rs. A tracer sees the append when it is queued; the same message
   * object grows later. Default false.
   */
  readonly batchAppends?: boolean;
  /**
   * Bytes of proposals that are not applied yet; default 64 MiB. Beyond: `uncommitted-limit`,
   * unless nothing else waits. An entry counts its data and 24 bytes, so that empty entries are
   * bounded too. The limits per append and in flight count the same way. (etcd's raft counts only
   * the data here and in flight, and the encoded size per append.) Entries that the core creates
   * itself are never refused.
   */
  readonly maxUncommittedBytes?: number;
  /**
   * Encoded bytes of committed entries that are being applied at the same time; default 4 MiB. A
   * single entry may be larger.
   */
  readonly maxCommittedBytesPerReady?: number;
  /**
   * Returns a uniformly distributed number in [0, 1); use a seeded source in tests. It randomises
   * election timeouts; nothing else is random.
   */
  readonly random: () => number;
  /**
   * The last entry that the application has applied durably; default: the index of the snapshot.
   * Later entries are returned for applying again.
   */
  readonly applied?: LogIndex;
  /**
   * Whether storage writes are asynchronous: a Ready contains requests for an append thread and an
   * apply thread, and the next Ready does not wait for them (see `Ready.storage`). Default false.
   */
  readonly asyncStorageWrites?: boolean;
  /**
   * Whether a leader that is no longer a voter steps down. If false, it keeps leading but does not
   * count itself in the quorum. Default true.
   */
  readonly stepDownOnRemoval?: boolean;
  /**
   * Whether a follower forwards proposals to the leader. If false, it rejects them with
   * `not-leader`. Default true.
   */
  readonly forwardProposals?: boolean;
  /**
   * How linearizable reads are confirmed. Default `quorum`: a heartbeat round confirms each read.
   *
   * `lease`: a read needs no round if a quorum answered since the last quorum check and no
   * leadership transfer is running. It can return old state unless all of this holds: clocks run at
   * the same speed, no message is delayed by as long as an election takes, and no member restarts
   * within an election timeout after it stopped. Needs `checkQuorum`.
   */
  readonly readMode?: "quorum" | "lease";
  /**
   * Whether to reject a currently invalid membership change when it is proposed. If false, it is
   * appended unchecked, and `applyConfChange` may reject it. Default true.
   */
  readonly validateChanges?: boolean;
  /**
   * Election priority: a whole number from 0 to 2^31 − 1; default 0 (neutral). A member refuses to
   * vote for a candidate with a lower priority and an equal log, except in a transfer, because it
   * prefers to lead itself. Priorities never affect safety, and a member that is down or behind
   * does not delay an election. `setPriority` changes it.
   */
  readonly priority?: number;
  /**
   * Maps node IDs to the 64-bit IDs stored in membership change entries, for groups that use such
   * IDs (etcd's, for example). Pass the same object to the codec. `proposeConfChange` throws
   * whatever `toWire` throws. Default none.
   */
  readonly wideIds?: WideIds;
  /**
   * Called for each event inside the core, while it happens; default none. Must not throw or call
   * the core.
   */
  readonly trace?: RaftTracer;
}

/**
 * Options with defaults filled in. `initial` is left out, because these options live as long as the
 * member and would keep the whole stored log in memory.
 */
export interface ResolvedOptions
  extends
    Callbacks,
    Required<Omit<RaftOptions, "applied" | "initial" | "random" | "trace" | "wideIds">> {
  /** How membership changes are encoded in entries. */
  readonly wireFormat: WireFormat;
  readonly applied: LogIndex | undefined;
}

function wholeAtLeast(name: string, value: number, minimum: number): number {
  if (Number.isSafeInteger(value) && value >= minimum) return value;
  throw invalid(name, `${value} is not a whole number of at least ${minimum}`);
}

/** True for a valid election priority: a whole number from 0 to `PRIORITY_MAX`. */
export function isPriority(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0 && value <= PRIORITY_MAX;
}

/** Fills in the defaults and checks all options. @throws RaftOptionsError `invalid-option`. */
export function resolveOptions(options: RaftOptions): ResolvedOptions {
  const resolved: ResolvedOptions = {
    id: options.id,
    electionTicks: options.electionTicks ?? ELECTION_TICKS_DEFAULT,
    heartbeatTicks: options.heartbeatTicks ?? HEARTBEAT_TICKS_DEFAULT,
    preVote: options.preVote ?? true,
    checkQuorum: options.checkQuorum ?? true,
    maxBytesPerAppend: options.maxBytesPerAppend ?? BYTES_PER_APPEND_MAX_DEFAULT,
    maxInflightAppends: options.maxInflightAppends ?? INFLIGHT_APPENDS_MAX_DEFAULT,
    maxInflightBytes: options.maxInflightBytes ?? INFLIGHT_BYTES_MAX_DEFAULT,
    batchAppends: options.batchAppends ?? false,
    maxUncommittedBytes: options.maxUncommittedBytes ?? UNCOMMITTED_BYTES_MAX_DEFAULT,
    maxCommittedBytesPerReady:
      options.maxCommittedBytesPerReady ?? COMMITTED_BYTES_PER_READY_MAX_DEFAULT,
    asyncStorageWrites: options.asyncStorageWrites ?? false,
    stepDownOnRemoval: options.stepDownOnRemoval ?? true,
    forwardProposals: options.forwardProposals ?? true,
    readMode: options.readMode ?? "quorum",
    validateChanges: options.validateChanges ?? true,
    priority: options.priority ?? 0,
    ...guardCallbacks(options.random, options.trace),
    applied: options.applied,
    wireFormat: options.wideIds === undefined ? STANDARD : { ids: options.wideIds },
  };
  checkRanges(resolved);
  if (resolved.readMode === "lease" && !resolved.checkQuorum) {
    throw invalid("readMode", "lease needs checkQuorum");
  }
  return resolved;
}

function checkRanges(resolved: ResolvedOptions): void {
  if (!isMemberId(resolved.id)) {
    throw invalid("id", `${resolved.id} is not a positive whole number`);
  }
  wholeAtLeast("heartbeatTicks", resolved.heartbeatTicks, 1);
  wholeAtLeast("electionTicks", resolved.electionTicks, resolved.heartbeatTicks + 1);
  wholeAtLeast("maxBytesPerAppend", resolved.maxBytesPerAppend, 1);
  wholeAtLeast("maxInflightAppends", resolved.maxInflightAppends, 1);
  wholeAtLeast("maxInflightBytes", resolved.maxInflightBytes, resolved.maxBytesPerAppend);
  wholeAtLeast("maxUncommittedBytes", resolved.maxUncommittedBytes, 1);
  wholeAtLeast("maxCommittedBytesPerReady", resolved.maxCommittedBytesPerReady, 1);
  if (!isPriority(resolved.priority)) {
    throw invalid(
      "priority",
      `${resolved.priority} is not a whole number from 0 to ${PRIORITY_MAX}`,
    );
  }
  if (resolved.applied !== undefined) wholeAtLeast("applied", resolved.applied, 0);
}

function invalid(option: string, reason: string): RaftOptionsError {
  return new RaftOptionsError("invalid-option", option, reason);
}
