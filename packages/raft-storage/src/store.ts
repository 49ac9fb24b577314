import type { Entry, HardState, LogIndex, SnapshotMetadata } from "@waggle/raft-core";

/** The content of a store when it was opened. */
export interface StoredState {
  readonly hardState: HardState | undefined;
  readonly snapshot: SnapshotMetadata | undefined;
  /**
   * In ascending order without gaps. The first one is at most the snapshot's index + 1. Entry data
   * may be views of a large buffer, such as a segment of the file store: copy data that you keep
   * for long.
   */
  readonly entries: readonly Entry[];
}

/** An atomic write: after a crash, either all of it exists or nothing. */
export interface AppendBatch {
  readonly hardState?: HardState | undefined;
  /** An entry with an existing index replaces that one and all after it. */
  readonly entries: readonly Entry[];
  /**
   * Whether to fsync. If false, the call may resolve before the data is on disk, or even written.
   * The data can be lost in a crash unless a later synced write succeeds. For changes of the commit
   * index.
   */
  readonly sync: boolean;
}

/**
 * Durable storage of one Raft member, for one writer. Calls take effect in the order in which they
 * are made.
 */
export interface RaftStore {
  /**
   * Returns the content at open, without reading the disk. Call it before you write: the store
   * releases this data, which can be as large as the log, after the first successful append or
   * snapshot.
   * @throws RaftStoreError `invalid-argument` afterwards.
   */
  initial(): StoredState;
  /**
   * Resolves when the batch is durable. Batches that are queued during a sync share the next one.
   * The store does not copy the batch, so do not change it.
   * @throws RaftStoreError `disk-full` (the log is unchanged; appends that are already queued fail
   *   too, because they build on this one; later ones may succeed), `failed` (the store rejects all
   *   further calls), `closed`, `gap`, `invalid-argument`.
   */
  append(batch: AppendBatch): Promise<void>;
  /**
   * Stores a snapshot from a stream; durable when it resolves. With `truncateLog`, it replaces the
   * log, and later calls wait for it: for the initial state of a member. For snapshots from the
   * leader, use {@link stageSnapshot}. A snapshot that is older than the current one is refused.
   */
  saveSnapshot(
    metadata: SnapshotMetadata,
    chunks: AsyncIterable<Uint8Array>,
    options: { readonly truncateLog: boolean },
  ): Promise<void>;
  /**
   * Starts to receive a snapshot from another member, streaming it into the store, or resumes the
   * one with the same identity, from {@link SnapshotStage.byteLength}. The snapshot has no effect
   * before {@link RaftStore.installSnapshot}. Only one can be incomplete at a time: a new identity
   * discards the earlier one. Incomplete snapshots are lost when the store is closed.
   * @throws RaftStoreError `stale-snapshot`, `too-large`, `invalid-argument`, `disk-full`,
   *   `closed`.
   */
  stageSnapshot(metadata: SnapshotMetadata, identity: string): Promise<SnapshotStage>;
  /**
   * Makes the received snapshot with this index and term the newest one. It replaces the log.
   * @throws RaftStoreError `not-staged` if it was not received completely, or was replaced by
   *   another one; `stale-snapshot`.
   */
  installSnapshot(metadata: SnapshotMetadata): Promise<void>;
  /**
   * Opens the newest snapshot; `undefined` if there is none. Newer snapshots can be saved
   * meanwhile.
   */
  openSnapshot(): Promise<SnapshotReader | undefined>;
  /** Allows the store to delete entries up to `through`, which the newest snapshot must cover. */
  compact(through: LogIndex): Promise<void>;
  /**
   * Returns the data of the last {@link RaftStore.writeMetadata}; `undefined` if there was none.
   * @throws RaftStoreError `corrupt`, `failed`, `closed`.
   */
  readMetadata?(): Promise<Uint8Array | undefined>;
  /**
   * Atomically replaces up to 1 MiB of metadata that is stored and deleted with the log; durable
   * when it resolves. Appends need not wait for it. `@waggle/raft` keeps the identities of the
   * group and its members here. Unless a store implements both metadata methods, a member cannot
   * detect that it belongs to another group.
   * @throws RaftStoreError `disk-full`, `too-large`, `invalid-argument`, `failed`, `closed`.
   */
  writeMetadata?(data: Uint8Array): Promise<void>;
  /**
   * Waits for earlier calls, makes everything durable and releases the lock. Snapshots whose source
   * has not ended are cancelled (`closed`). Idempotent.
   * @throws RaftStoreError `failed` if data cannot be made durable; the store is closed anyway.
   */
  close(): Promise<void>;
}

/** A stored snapshot that is open for reading. */
export interface SnapshotReader {
  readonly metadata: SnapshotMetadata;
  readonly byteLength: number;
  /**
   * Yields the data in order. Verifies the checksum before the last chunk. Can be called once. With
   * `reuseBuffer`, the store may overwrite a chunk when the next one is requested.
   */
  chunks(options?: { readonly reuseBuffer?: boolean | undefined }): AsyncIterable<Uint8Array>;
  close(): Promise<void>;
}

/**
 * A snapshot that is being received. After an error it is discarded, and the sender must start
 * again.
 */
export interface SnapshotStage {
  readonly metadata: SnapshotMetadata;
  /** Number of received bytes: the offset where the sender continues. */
  readonly byteLength: number;
  /**
   * Appends data. Await it before the next call.
   * @throws RaftStoreError `disk-full`, `superseded` (another stage was started, including one with
   *   the same identity), `invalid-argument` (the chunk is not a `Uint8Array`), `closed`.
   */
  write(chunk: Uint8Array): Promise<void>;
  /**
   * Completes the snapshot. It is then durable and ready for {@link RaftStore.installSnapshot}.
   * Replaces an earlier complete snapshot that was not installed. Does nothing if already complete.
   * @throws RaftStoreError `checksum` if the data differs from what was sent; `disk-full`,
   *   `superseded`, `closed`.
   */
  complete(expected: SnapshotDigest): Promise<void>;
  /** Discards the snapshot. */
  abort(): Promise<void>;
}

/** Length and checksum to verify a received snapshot. */
export interface SnapshotDigest {
  readonly byteLength: number;
  /** CRC-32 of all bytes, as computed by `zlib.crc32`. */
  readonly crc32: number;
}
