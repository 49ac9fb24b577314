import type { Entry, HardState, Snapshot } from "./entry.ts";
import type { LogIndex, NodeId, Term } from "./ids.ts";
import type { AppendResponse, Message, VoteResponse } from "./messages.ts";

/**
 * This node → {@link APPEND_THREAD}: make everything durable, in one write where possible, then
 * deliver `responses` in order. Handle requests one after the other and lose none. A request
 * without responses needs no sync.
 */
export interface StorageAppend {
  readonly type: "storage-append";
  readonly from: NodeId;
  readonly to: NodeId;
  /** Undefined when unchanged. */
  readonly hardState: HardState | undefined;
  readonly entries: readonly Entry[];
  /**
   * A snapshot to write, and to apply after all earlier apply requests. Respond only after both.
   */
  readonly snapshot: Snapshot | undefined;
  /**
   * Responses to deliver after the write: over the network if addressed to a peer, through
   * `stepLocal` if addressed to this node.
   */
  readonly responses: readonly (Message | StorageAppendResponse)[];
}

/** {@link APPEND_THREAD} → this node: the write is done. */
export interface StorageAppendResponse {
  readonly type: "storage-append-response";
  readonly from: NodeId;
  readonly to: NodeId;
  /**
   * The node's term at the time of the request. A response to a request from an earlier term does
   * not apply to the current log.
   */
  readonly term: Term;
  /** The last index at the time of the request; 0 when the whole log was durable. */
  readonly index: LogIndex;
  readonly logTerm: Term;
  readonly snapshot: Snapshot | undefined;
}

/**
 * This node → {@link APPLY_THREAD}: apply the entries in order, then deliver `responses`. No sync
 * needed.
 */
export interface StorageApply {
  readonly type: "storage-apply";
  readonly from: NodeId;
  readonly to: NodeId;
  readonly entries: readonly Entry[];
  readonly responses: readonly StorageApplyResponse[];
}

/** {@link APPLY_THREAD} → this node: the entries are applied. */
export interface StorageApplyResponse {
  readonly type: "storage-apply-response";
  readonly from: NodeId;
  readonly to: NodeId;
  readonly entries: readonly Entry[];
}

/** Requests to the storage threads, with `asyncStorageWrites`. */
export type StorageRequest = StorageAppend | StorageApply;

/** Messages to this node from itself and its storage threads; never sent over the network. */
export type LocalMessage =
  | StorageAppendResponse
  | StorageApplyResponse
  | AppendResponse
  | VoteResponse;
