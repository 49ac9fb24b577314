import type { NodeId } from "@waggle/raft-core";

/** The format of a state machine that names none. */
export const FIRST_FORMAT = 1;

/** A committed proposal. */
export interface AppliedEntry {
  readonly index: number;
  /**
   * The proposed bytes, which you may keep or modify. They may be a view of a larger buffer, so
   * respect `byteOffset`.
   */
  readonly data: Uint8Array;
}

/**
 * The replicated application state. All members apply the same entries in the same order. `R` is
 * the result of one.
 */
export interface StateMachine<R = unknown> {
  /**
   * Applies entries in order and returns one result per entry. Only the proposer on this node gets
   * the result. Must be deterministic. If it throws, the node stops, because its state would differ
   * from the other members.
   */
  apply(entries: readonly AppliedEntry[]): readonly R[] | Promise<readonly R[]>;
  /**
   * Returns the current state as bytes. Called between two `apply` calls, but read while later
   * entries are being applied, which it must not include. So capture the state in the call itself.
   * If this method is a generator function, which cannot do that, later entries wait until it has
   * ended. A chunk that is not a `Uint8Array`, such as a string, stops the node with
   * `state-machine`; the log stays. No chunk means an empty state.
   */
  snapshot(): AsyncIterable<Uint8Array>;
  /**
   * Replaces the whole state by a snapshot, which includes all entries up to `index`. A machine
   * that already has them may skip the chunks. It must not read after it has resolved.
   */
  restore(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void>;
  /**
   * Estimates by how many bytes all entries so far have made the state smaller. With it, small
   * entries that delete much data lead to a snapshot, which frees the disk. A negative number means
   * that the state has grown. That postpones the snapshot, which would be as large as the entries
   * that it replaces. Default: 0.
   */
  releasedBytes?(): number;
  /**
   * Whether an entry may take much longer to apply than its size suggests. It is then the last one
   * in its call of `apply`, so that the event loop can run in between. Default: false.
   */
  isCostlyEntry?(data: Uint8Array): boolean;
  /**
   * Returns plain data that is equal for equal states, such as a count, a hash or a small state
   * itself. Compute it without `snapshot`. Only used with `snapshots.trialMachine`, which must have
   * the same after its `restore`.
   */
  fingerprint?(): unknown;
  /**
   * Returns a hash of the state, which members compare at the same index. Called between two
   * `apply` calls, a few times a second while entries arrive, so it must be fast. Return undefined
   * to skip a comparison. If it throws, the error is logged and the node continues.
   */
  stateHash?: (() => StateHash | undefined) | undefined;
  /**
   * Returns the versions of the format of commands and snapshots, for rolling upgrades. See
   * `status().memberFormats`. Default: 1 and 1.
   */
  formats?(): StateFormats;
}

/** The format versions of a state machine, as integers from 1. */
export interface StateFormats {
  /** The newest format that the machine can apply. It is read once, when the node starts. */
  readonly supported: number;
  /** The format that its state already uses. A node that supports less cannot become a voter. */
  readonly required: number;
}

/** The newest format that a member's state machine can apply. */
export interface MemberFormat {
  readonly id: NodeId;
  /** As last seen by any member. Undefined if it is not known. */
  readonly supported: number | undefined;
}

/** A hash of a state. Both strings have at most 128 characters. */
export interface StateHash {
  /** Names the way of hashing, such as `accounts/1`. Only hashes of one scheme are compared. */
  readonly scheme: string;
  /** Equal for equal states, whether they came from entries or from a snapshot. */
  readonly hash: string;
}

/** A state divergence: members have different states after applying the same entries. */
export interface StateDifference {
  /** The index at which it was found. It may have begun earlier. */
  readonly index: number;
  /** The members that differ from the majority. Without a majority, all that were compared. */
  readonly members: readonly NodeId[];
  /** Whether more than half of the voters have the same hash. If not, any state may be right. */
  readonly hasMajority: boolean;
}

/** The result of the leader's comparison of state hashes. */
export interface StateCheckStatus {
  /** The last index at which all members, and at least two, had the same hash. */
  readonly agreedIndex: number | undefined;
  /** Undefined if no difference is known. */
  readonly difference: StateDifference | undefined;
}

/** The result of one entry in a state machine. */
export type ResultOf<S extends StateMachine> = Awaited<ReturnType<S["apply"]>>[number];
