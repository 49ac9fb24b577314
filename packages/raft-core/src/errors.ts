import type { LogIndex, NodeId } from "./ids.ts";

const RAFT_BRAND = Symbol.for("@waggle/raft-core.RaftError");
const OPTIONS_BRAND = Symbol.for("@waggle/raft-core.RaftOptionsError");

/**
 * Why a call was refused, with the details of each code. The state is always unchanged.
 *
 * | code | caused by | retry |
 * |---|---|---|
 * | `no-leader` | the group: no leader is known, or this node campaigns | later |
 * | `not-leader` | the caller: `leader` leads, and this call is not forwarded to it | at the leader |
 * | `transfer-in-progress` | an earlier call: leadership is being transferred to `transferee` | later: after one election timeout at most |
 * | `uncommitted-limit` | load: `bytes` more than the current `waitingBytes` would exceed `maxBytes` | later |
 * | `not-a-member` | a membership change: this node was removed | never, here |
 * | `change-in-flight` | an earlier change, which may be at any entry up to `index`; only `applied` is applied | after apply |
 * | `joint-configuration` | an earlier change: the joint configuration must be left first | after apply of that |
 * | `not-joint` | the caller: there is no joint configuration to leave | never |
 * | `unsupported-change` | the caller: see `reason` | never |
 * | `no-transferee` | the group: there is no other voter to choose | later |
 * | `unsupported-transfer` | the caller: see `reason` | never |
 * | `read-limit` | load: `waiting` linearizable reads are already waiting | later |
 * | `invalid-message` | `peer`, or the network: no correct peer sends such a message | never: drop it |
 * | `invalid-argument` | a bug of the caller: it broke a documented rule of the method | never |
 * | `out-of-turn` | a bug of the driver: `ready()` before `advance()` for the last one, or `advance()` without `ready()` | never |
 */
export type RaftErrorDetails =
  | { readonly code: "no-leader" }
  | { readonly code: "not-leader"; readonly leader: NodeId }
  | { readonly code: "transfer-in-progress"; readonly transferee: NodeId }
  | {
      readonly code: "uncommitted-limit";
      readonly bytes: number;
      readonly waitingBytes: number;
      readonly maxBytes: number;
    }
  | { readonly code: "not-a-member" }
  | { readonly code: "change-in-flight"; readonly index: LogIndex; readonly applied: LogIndex }
  | { readonly code: "joint-configuration" }
  | { readonly code: "not-joint" }
  | { readonly code: "unsupported-change"; readonly reason: UnsupportedChange }
  | { readonly code: "no-transferee" }
  | {
      readonly code: "unsupported-transfer";
      readonly reason: UnsupportedTransfer;
      readonly to: NodeId;
    }
  | { readonly code: "read-limit"; readonly waiting: number }
  | { readonly code: "invalid-message"; readonly peer: NodeId }
  | { readonly code: "invalid-argument" }
  | { readonly code: "out-of-turn" };

/**
 * Why a membership change is not supported.
 *
 * - `no-voters`: no voter would be left, or there is none to start from.
 * - `several-voters`: several voters change in one step.
 * - `too-many-members`, `too-many-changes`: more than the limits allow.
 * - `not-a-node-id`, `unknown-type`: there is no such node id or kind of change.
 * - `contradiction`: the resulting members contradict each other.
 */
export type UnsupportedChange =
  | "no-voters"
  | "several-voters"
  | "too-many-members"
  | "too-many-changes"
  | "not-a-node-id"
  | "unknown-type"
  | "contradiction";

/**
 * Why leadership cannot be transferred to a node: it already leads, is a learner, or is not a
 * member.
 */
export type UnsupportedTransfer = "already-leader" | "learner" | "not-a-member";

/** The `code` of {@link RaftErrorDetails}. */
export type RaftErrorCode = RaftErrorDetails["code"];

/**
 * Whether and when to repeat the same call.
 *
 * - `later`: on this node, after a while.
 * - `at-leader`: immediately, on the leader.
 * - `after-apply`: on this node, once the committed entries are applied.
 * - `never`: not on this node.
 */
export type RaftRetry = "later" | "at-leader" | "after-apply" | "never";

const RETRY: Readonly<Record<RaftErrorCode, RaftRetry>> = {
  "no-leader": "later",
  "not-leader": "at-leader",
  "transfer-in-progress": "later",
  "uncommitted-limit": "later",
  "not-a-member": "never",
  "change-in-flight": "after-apply",
  "joint-configuration": "after-apply",
  "not-joint": "never",
  "unsupported-change": "never",
  "no-transferee": "later",
  "unsupported-transfer": "never",
  "read-limit": "later",
  "invalid-message": "never",
  "invalid-argument": "never",
  "out-of-turn": "never",
};

/**
 * A refused call or message; see {@link RaftErrorDetails} for the reason. The state is unchanged.
 */
export class RaftError extends Error {
  override readonly name = "RaftError";
  readonly code: RaftErrorCode;
  /** Whether and when to retry. Follows from the code. */
  readonly retry: RaftRetry;
  /** The code with its details: `switch (error.details.code)`. */
  readonly details: RaftErrorDetails;

  constructor(details: RaftErrorDetails, message: string) {
    super(message);
    this.code = details.code;
    this.retry = RETRY[details.code];
    this.details = details;
    Object.defineProperty(this, RAFT_BRAND, { value: true });
  }
}

/** True for a {@link RaftError}, also from another copy of this package. */
export function isRaftError(value: unknown): value is RaftError {
  return typeof value === "object" && value !== null && Reflect.get(value, RAFT_BRAND) === true;
}

/**
 * - `invalid-option`: a value is out of range or contradicts another option. Caused by the caller.
 * - `invalid-initial-state`: the stored state contradicts itself. Caused by damaged data in the
 *   store: do not start this member; remove it from the group and add it again.
 */
export type RaftOptionsErrorCode = "invalid-option" | "invalid-initial-state";

/**
 * Invalid options. Either the core was not created, or its `random` or `trace` callback failed
 * later and it produces no further effects. Retrying with the same options does not help.
 */
export class RaftOptionsError extends Error {
  override readonly name = "RaftOptionsError";
  readonly code: RaftOptionsErrorCode;
  /** Name of the invalid option. */
  readonly option: string;

  constructor(code: RaftOptionsErrorCode, option: string, message: string, details?: ErrorOptions) {
    super(`${option}: ${message}`, details);
    this.code = code;
    this.option = option;
    Object.defineProperty(this, OPTIONS_BRAND, { value: true });
  }
}

/** True for a {@link RaftOptionsError}, also from another copy of this package. */
export function isRaftOptionsError(value: unknown): value is RaftOptionsError {
  return typeof value === "object" && value !== null && Reflect.get(value, OPTIONS_BRAND) === true;
}
