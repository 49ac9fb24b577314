declare const brand: unique symbol;

/**
 * Id of one Raft member: a positive safe integer that is never reused. 0 means "none"
 * ({@link NO_NODE}).
 */
export type NodeId = number & { readonly [brand]: "NodeId" };
/** An election term: a safe integer that starts at 0 and only grows. */
export type Term = number & { readonly [brand]: "Term" };
/**
 * A position in the log: a safe integer. The first entry has index 1; 0 is the position before it.
 */
export type LogIndex = number & { readonly [brand]: "LogIndex" };

/** No node: an unknown leader, or no vote. */
export const NO_NODE: NodeId = 0 as NodeId;

/** Receiver of write requests with `asyncStorageWrites`. No member has this id. */
export const APPEND_THREAD: NodeId = -1 as NodeId;
/** Receiver of apply requests with `asyncStorageWrites`. No member has this id. */
export const APPLY_THREAD: NodeId = -2 as NodeId;

/** True for a valid member id. */
export function isMemberId(value: number): boolean {
  return Number.isSafeInteger(value) && value > 0;
}

/** Brands a number as a {@link NodeId}. @throws RangeError unless it is a positive safe integer. */
export function nodeId(value: number): NodeId {
  if (!isMemberId(value)) throw new RangeError(`not a node id: ${String(value)}`);
  return value as NodeId;
}

/**
 * Brands a number as a {@link Term}.
 * @throws RangeError unless it is a safe integer of at least 0.
 */
export function term(value: number): Term {
  if (!Number.isSafeInteger(value) || value < 0) {
    throw new RangeError(`not a term: ${String(value)}`);
  }
  return value as Term;
}

/**
 * Brands a number as a {@link LogIndex}.
 * @throws RangeError unless it is a safe integer of at least 0.
 */
export function logIndex(value: number): LogIndex {
  if (!Number.isSafeInteger(value) || value < 0) {
    throw new RangeError(`not a log index: ${String(value)}`);
  }
  return value as LogIndex;
}
