import type { NodeId } from "@waggle/raft-core";

/**
 * Codes of {@link RaftNodeError}. `outcome` tells what happened to the call. `refused`: the state
 * is unchanged and will stay so. `unknown`: the change may or may not take effect; `outcomeOf`
 * finds out, and client sessions make retries safe.
 *
 * | code | cause | outcome | retry |
 * |---|---|---|---|
 * | `not-leader` | this member is not the leader; `leader` is the leader, if known | refused | on the leader |
 * | `overloaded` | too many calls or bytes are pending | refused | later |
 * | `stopped` | the node is stopped or failed | refused | on another member |
 * | `transfer-in-progress` | leadership is being transferred | refused | on the next leader |
 * | `leadership-lost` | leadership changed before the entry was applied | unknown; refused if another entry was committed at its index | always after refused; otherwise only if the change may be applied twice |
 * | `stopped-in-flight` | the node stopped during the call | unknown | only if the change may be applied twice |
 * | `aborted` | the caller's signal | refused before Raft accepted the entry, unknown afterwards | any time |
 * | `timeout` | no quorum, or no response in time | refused, but unknown for a `submit` that is with a leader; unknown for a membership change that is committed but not yet confirmed; a leadership transfer may still happen | later |
 * | `quorum-at-risk` | too few voters are alive, before or after the change | refused | when more voters are alive |
 * | `not-caught-up` | the new member receives entries too slowly or not at all; see `progress` | refused: it stays a learner | when it runs well; the call continues where it stopped |
 * | `unsupported-change` | the change is not possible with the current members, or names the id of a removed one | refused | no |
 * | `not-a-member` | this node was removed from the group | refused | on another member |
 * | `invalid-argument` | the caller | refused | no |
 * | `unreachable` | the transport does not know the peer's address | refused; the node dials again | – |
 * | `protocol` | a peer sent invalid data | refused; its connection is closed | – |
 * | `log-lost` | the store lacks entries that this member acknowledged. The node stops with the event `failed`, and `createRaftNode` rejects this store from then on | refused | never with this id: replace the member by one with a new id and an empty store |
 * | `wrong-store` | the store belongs to another member or another group. The node does not start, or stops with the event `failed`; its log is unchanged | refused | with the right directory, or as for `log-lost` |
 * | `state-machine` | the application's state machine threw an error (see `cause`), or broke its contract as the message says; the node stops, and its log stays | unknown | no |
 * | `storage` | the application's own store broke its contract as the message says; the node stops, and does not compact its log | unknown | no |
 */
export type RaftNodeErrorCode =
  | "not-leader"
  | "overloaded"
  | "stopped"
  | "transfer-in-progress"
  | "leadership-lost"
  | "stopped-in-flight"
  | "aborted"
  | "timeout"
  | "quorum-at-risk"
  | "not-caught-up"
  | "unsupported-change"
  | "not-a-member"
  | "invalid-argument"
  | "unreachable"
  | "protocol"
  | "log-lost"
  | "wrong-store"
  | "state-machine"
  | "storage";

/** Whether a rejected call may still have taken effect. */
export type RaftNodeOutcome = "refused" | "unknown";

/**
 * The position of a proposal in the log. `outcomeOf` needs it to find out what happened to the
 * proposal.
 */
export interface ProposalPlace {
  readonly index: number;
  readonly term: number;
}

/** Replication progress of a member that did not become a voter. */
export interface MemberProgress {
  readonly node: NodeId;
  /** Index of the last entry that it has. */
  readonly match: number;
  /** Index of the leader's last entry. */
  readonly lastIndex: number;
  /** Whether it continues as a learner: it receives the log and has no vote. */
  readonly isLearner: boolean;
}

/** Additional fields of a {@link RaftNodeError}. */
export interface RaftNodeErrorDetails {
  /** Default `refused`. */
  readonly outcome?: RaftNodeOutcome;
  /** The leader, if known and useful. */
  readonly leader?: NodeId | undefined;
  /** Set if the outcome is unknown and Raft accepted the proposal. */
  readonly place?: ProposalPlace | undefined;
  /** Set with `not-caught-up`. */
  readonly progress?: MemberProgress | undefined;
  /** The original error. */
  readonly cause?: unknown;
}

const brand = Symbol.for("@waggle/raft.RaftNodeError");

/** The error class of this package. {@link RaftNodeErrorCode} describes the codes. */
export class RaftNodeError extends Error {
  override readonly name = "RaftNodeError";
  readonly code: RaftNodeErrorCode;
  readonly outcome: RaftNodeOutcome;
  readonly leader: NodeId | undefined;
  /** Position of a proposal with an unknown outcome. Undefined if Raft never accepted it. */
  readonly place: ProposalPlace | undefined;
  readonly progress: MemberProgress | undefined;

  constructor(code: RaftNodeErrorCode, message: string, details: RaftNodeErrorDetails = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.code = code;
    this.outcome = details.outcome ?? "refused";
    this.leader = details.leader;
    this.place = details.place;
    this.progress = details.progress;
    Object.defineProperty(this, brand, { value: true });
  }
}

/** Returns true for a {@link RaftNodeError}, including one from another copy of this package. */
export function isRaftNodeError(value: unknown): value is RaftNodeError {
  return typeof value === "object" && value !== null && Reflect.get(value, brand) === true;
}

/** The error for an argument or an option that is not valid. */
export function invalidArgument(message: string): RaftNodeError {
  return new RaftNodeError("invalid-argument", message);
}
