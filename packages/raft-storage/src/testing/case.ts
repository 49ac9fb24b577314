import type { RaftStore, StoredState } from "../store.ts";
import { type Entry, logIndex, nodeId, type SnapshotMetadata, term } from "@waggle/raft-core";
import { isRaftStoreError, type RaftStoreErrorCode } from "../errors.ts";
import { assert } from "../internal/assert.ts";

/** How the test cases access a store. */
export interface StoreUnderTest {
  /** Opens a new, empty store. */
  open(): Promise<RaftStore>;
  /**
   * Closes a store and opens another one with the same data. Undefined if the store does not
   * survive closing; then skip the cases with `needsReopen`.
   */
  readonly reopen?: ((store: RaftStore) => Promise<RaftStore>) | undefined;
}

/** One requirement for every store. */
export interface ComplianceCase {
  readonly name: string;
  readonly needsReopen: boolean;
  /** Rejects if the store does not comply. Closes every store that it opens. */
  run(subject: StoreUnderTest): Promise<void>;
}

/** Creates an entry whose data is derived from its index and term. */
export function entryAt(index: number, entryTerm = 1, bytes = 16): Entry {
  const data = new Uint8Array(bytes).fill((index * 7 + entryTerm) % 251);
  return { kind: "normal", term: term(entryTerm), index: logIndex(index), data };
}

/** Creates the entries `from` to `to`, inclusive. */
export function entriesOf(from: number, to: number, entryTerm = 1): readonly Entry[] {
  return Array.from({ length: to - from + 1 }, (_, at) => entryAt(from + at, entryTerm));
}

/** Creates the metadata of a snapshot in a group of three voters and one learner. */
export function metadataAt(index: number, snapshotTerm = 1): SnapshotMetadata {
  return {
    index: logIndex(index),
    term: term(snapshotTerm),
    confState: {
      voters: [nodeId(1), nodeId(2), nodeId(3)],
      learners: [nodeId(4)],
      votersOutgoing: [],
      learnersNext: [],
      autoLeave: false,
    },
  };
}

/** Yields some chunks of data that depend on `seed`. */
export async function* chunksOf(
  seed: number,
  lengths: readonly number[],
): AsyncGenerator<Uint8Array> {
  for (const length of lengths) {
    await Promise.resolve();
    yield new Uint8Array(length).fill(seed);
  }
}

/** Returns the data of the newest snapshot; undefined if there is none. */
export async function snapshotBytes(store: RaftStore): Promise<Uint8Array | undefined> {
  const reader = await store.openSnapshot();
  if (reader === undefined) return undefined;
  const data = new Uint8Array(reader.byteLength);
  let offset = 0;
  for await (const chunk of reader.chunks()) {
    data.set(chunk, offset);
    offset += chunk.byteLength;
  }
  await reader.close();
  assert(offset === reader.byteLength, "a snapshot must have the length that it says");
  return data;
}

/** Asserts that a call rejects with a code. */
export async function assertRejects(
  code: RaftStoreErrorCode,
  call: Promise<unknown>,
): Promise<void> {
  const outcome: unknown = await call.then(
    () => "it was accepted",
    (error: unknown) => error,
  );
  const found = isRaftStoreError(outcome) ? outcome.code : String(outcome);
  assert(found === code, `expected ${code}, got: ${found}`);
}

/** Asserts that a state contains exactly these entries after its snapshot. */
export function assertEntries(state: StoredState, expected: readonly Entry[]): void {
  const floor = state.snapshot?.index ?? 0;
  const found = state.entries.filter(({ index }) => index > floor).map(describe);
  const wanted = expected.filter(({ index }) => index > floor).map(describe);
  assert(found.join() === wanted.join(), `entries [${found.join()}], expected [${wanted.join()}]`);
}

function describe(entry: Entry): string {
  return `${entry.index}/${entry.term}/${entry.kind}/${entry.data.join(".")}`;
}
