import type { AppendBatch, StoredState } from "../store.ts";
import type { ConfState, LogIndex, NodeId, SnapshotMetadata } from "@waggle/raft-core";
import { invalid, RaftStoreError } from "../errors.ts";
import { MEMBERS_MAX, STAGE_IDENTITY_LENGTH_MAX } from "../limits.ts";
import { isBytes, typeNameOf } from "./is-bytes.ts";

/** The range of indexes in a log, and the rules for changing it. Used by both stores. */
export interface LogBounds {
  /** Index of the last entry; the snapshot's index if there is none after it. */
  last: number;
  snapshot: SnapshotMetadata | undefined;
}

/**
 * Returns the state at open, unless it was already released.
 * @throws RaftStoreError `invalid-argument`.
 */
export function initialState(initial: StoredState | undefined): StoredState {
  if (initial !== undefined) return initial;
  throw invalid("what was there at open is gone: ask before the first write");
}

/**
 * Throws if a batch could not be read back as it was meant.
 * @throws RaftStoreError `invalid-argument`.
 */
export function checkContent({ entries, hardState }: AppendBatch): void {
  for (const { index, term, data } of entries) {
    if (!isBytes(data)) {
      throw invalid(`the data of entry ${index} has the type ${typeNameOf(data)}, not Uint8Array`);
    }
    if (!isCounter(term)) throw invalid(`the term of entry ${index} is not a whole number`);
  }
  if (hardState === undefined) return;
  if (isCounter(hardState.term) && isCounter(hardState.vote) && isCounter(hardState.commit)) return;
  throw invalid("term, vote and commit of the hard state must be whole numbers");
}

function isCounter(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0;
}

/** Throws if a batch does not follow the log. @throws RaftStoreError `gap`, `compacted`. */
export function checkBatch(bounds: LogBounds, batch: AppendBatch): void {
  const first = batch.entries[0];
  if (first === undefined) return;
  if (first.index > bounds.last + 1) {
    throw new RaftStoreError(
      "gap",
      `entry ${first.index} does not follow the log, which ends at ${bounds.last}`,
    );
  }
  const floor = bounds.snapshot?.index ?? 0;
  if (first.index <= floor) {
    throw new RaftStoreError(
      "compacted",
      `entry ${first.index} is covered by the snapshot at ${floor}`,
    );
  }
  let expected: number = first.index;
  for (const entry of batch.entries) {
    if (entry.index !== expected) {
      throw new RaftStoreError("gap", `entry ${entry.index} stands where ${expected} belongs`);
    }
    expected += 1;
  }
}

/** Index of the last entry after the batch. */
export function lastAfter(bounds: LogBounds, batch: AppendBatch): number {
  return batch.entries.at(-1)?.index ?? bounds.last;
}

/**
 * Throws if a snapshot cannot replace the current one.
 * @throws RaftStoreError `stale-snapshot`, `too-large`, `gap`.
 */
export function checkSnapshot(
  bounds: LogBounds,
  metadata: SnapshotMetadata,
  options: { readonly truncateLog: boolean },
): void {
  const { confState, index } = metadata;
  if (index < 1) throw invalid("a snapshot needs an index above 0");
  const current = bounds.snapshot?.index ?? 0;
  if (index < current) {
    throw new RaftStoreError(
      "stale-snapshot",
      `snapshot ${index} is older than the stored one at ${current}`,
    );
  }
  if (!options.truncateLog && index > bounds.last) {
    throw new RaftStoreError("gap", `snapshot ${index} lies beyond the log's end, ${bounds.last}`);
  }
  for (const list of memberLists(confState)) {
    if (list.length > MEMBERS_MAX) {
      throw new RaftStoreError("too-large", `a list of ${list.length} members is too long`);
    }
  }
}

/**
 * Throws if a snapshot could not be installed after receiving it.
 * @throws RaftStoreError like {@link checkSnapshot}.
 */
export function checkStage(bounds: LogBounds, metadata: SnapshotMetadata, identity: string): void {
  if (identity === "" || identity.length > STAGE_IDENTITY_LENGTH_MAX) {
    throw invalid(`an identity of ${identity.length} characters`);
  }
  checkSnapshot(bounds, metadata, { truncateLog: true });
}

/** The error for installing a snapshot that was not received completely. */
export function notStaged({ index, term }: SnapshotMetadata): RaftStoreError {
  return new RaftStoreError("not-staged", `snapshot ${index} of term ${term} is not staged`);
}

/** Throws if a compaction goes beyond the newest snapshot. @throws RaftStoreError `compacted`. */
export function checkCompaction(bounds: LogBounds, through: LogIndex): void {
  const newest = bounds.snapshot?.index ?? 0;
  if (through > newest) {
    throw new RaftStoreError(
      "compacted",
      `entries through ${through} are not covered by the snapshot at ${newest}`,
    );
  }
}

/** The lists of members, in the order in which they are stored. */
export function memberLists(confState: ConfState): readonly (readonly NodeId[])[] {
  return [confState.voters, confState.learners, confState.votersOutgoing, confState.learnersNext];
}
