import type {
  AppendBatch,
  RaftStore,
  SnapshotReader,
  SnapshotStage,
  StoredState,
} from "../store.ts";
import type { LogIndex, SnapshotMetadata } from "@waggle/raft-core";
import { batchBytes } from "./segment/items.ts";
import type { KeyRing } from "./keys/key-ring.ts";
import type { ResolvedOptions } from "./options.ts";
import type { SegmentLog } from "./segment/log.ts";
import type { SnapshotCatalog } from "./snapshot/catalog.ts";
import type { Witness } from "./witness.ts";
import { invalid, isRaftStoreError, RaftStoreError } from "../errors.ts";
import {
  checkCompaction,
  checkContent,
  checkSnapshot,
  checkStage,
  notStaged,
} from "../internal/log-bounds.ts";
import { copyMetadata } from "../internal/metadata.ts";
import { readSource } from "../internal/snapshot-source.ts";
import { Staging } from "../internal/staging.ts";
import { BATCH_BYTES_MAX } from "../limits.ts";
import { CommitQueue } from "./commit-queue.ts";
import { LogWriter, type SaveOptions } from "./log-writer.ts";
import { readMetadataFile, writeMetadataFile } from "./metadata.ts";
import type { SnapshotWriter } from "./snapshot/writer.ts";
import { isOutOfSpace, reasonOf } from "./vfs/vfs.ts";

/** The components of an open store. */
export interface FileStoreDependencies {
  readonly options: ResolvedOptions;
  readonly unlock: () => Promise<void>;
  readonly keys: KeyRing | undefined;
  readonly log: SegmentLog;
  readonly witness: Witness | undefined;
  readonly catalog: SnapshotCatalog;
}

/** A store on disk. */
export interface FileRaftStore extends RaftStore {
  /**
   * Wraps all data keys with the provider's current key, and uses a new data key for new data.
   * Appends continue meanwhile. After it resolves, the provider's previous key is no longer needed.
   * Existing data keeps its data key.
   * @throws RaftStoreError `wrong-key` if the provider fails (nothing changes), `invalid-argument`
   *   without a provider, `too-large`, `disk-full`.
   */
  rotateKeys(): Promise<void>;
}

/**
 * Implements {@link openFileStore}. It checks and orders the calls, and decides which errors stop
 * the store. {@link LogWriter} writes the log, and {@link SnapshotCatalog} the snapshot files.
 */
export class FileStore implements FileRaftStore {
  readonly #deps: FileStoreDependencies;
  readonly #queue: CommitQueue;
  readonly #writer: LogWriter;
  readonly #staging: Staging<SnapshotWriter>;
  #closing: Promise<void> | undefined;
  #commits = 0;
  #idleTimer: NodeJS.Timeout | undefined;
  readonly #endSources = new AbortController();
  /** Snapshots of this member that are being written outside of the queue. */
  readonly #saving = new Set<Promise<void>>();
  /** The last call for metadata. These calls have their own queue, so that appends continue. */
  #metadataCall: Promise<unknown> = Promise.resolve();

  constructor(deps: FileStoreDependencies, initial: StoredState) {
    const { options, log, witness, catalog } = deps;
    const { vfs } = options;
    const onCommitted = (): void => this.#markWhenIdle();
    const onDiskError = (cause: unknown): never => this.#throwStoreError(cause);
    this.#deps = deps;
    this.#writer = new LogWriter({ log, witness, onCommitted, onDiskError }, initial);
    this.#staging = new Staging((metadata) => catalog.create(metadata));
    this.#queue = new CommitQueue((group) => this.#writer.commit(group), vfs.turn?.bind(vfs));
  }

  initial(): StoredState {
    return this.#writer.initial();
  }

  append(batch: AppendBatch): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#checkOpen();
      checkContent(batch);
      const bodyBytes = batchBytes(batch);
      if (bodyBytes > BATCH_BYTES_MAX) {
        const message = `the batch has ${bodyBytes} bytes; the limit is ${BATCH_BYTES_MAX}`;
        throw new RaftStoreError("too-large", message);
      }
      this.#queue.append({ batch, bodyBytes, resolve, reject });
    });
  }

  async saveSnapshot(
    metadata: SnapshotMetadata,
    chunks: AsyncIterable<Uint8Array>,
    options: SaveOptions,
  ): Promise<void> {
    this.#checkOpen();
    const source = readSource(chunks, this.#endSources.signal);
    // Later calls wait for a snapshot that replaces the log. A snapshot of this member's own state
    // joins the queue only after it is written, so that appends continue.
    if (options.truncateLog) {
      await this.#exclusive(async () => {
        checkSnapshot(this.#writer.bounds, metadata, options);
        const written = await this.#deps.catalog.write(metadata, source);
        await this.#publishSnapshot(written, options).finally(() => written.discard());
      });
      return;
    }
    checkSnapshot({ ...this.#writer.bounds, last: Infinity }, metadata, options);
    const saving = this.#saveOwn(metadata, source);
    this.#saving.add(saving);
    await saving.finally(() => this.#saving.delete(saving));
  }

  async #saveOwn(metadata: SnapshotMetadata, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const written = await this.#guard(() => this.#deps.catalog.write(metadata, chunks));
    try {
      await this.#exclusive(() => this.#publishSnapshot(written, { truncateLog: false }));
    } finally {
      // The file still exists only if the call was rejected.
      await written.discard();
    }
  }

  async stageSnapshot(metadata: SnapshotMetadata, identity: string): Promise<SnapshotStage> {
    this.#checkOpen();
    checkStage(this.#writer.bounds, metadata, identity);
    const stage = await this.#guard(() => this.#staging.begin(metadata, identity));
    return {
      metadata: stage.metadata,
      get byteLength() {
        return stage.byteLength;
      },
      write: (chunk) => this.#guard(() => stage.write(chunk)),
      complete: (expected) => this.#guard(() => stage.complete(expected)),
      abort: () => stage.abort(),
    };
  }

  installSnapshot(metadata: SnapshotMetadata): Promise<void> {
    return this.#exclusive(async () => {
      const staged = await this.#staging.ready(metadata);
      if (staged === undefined) throw notStaged(metadata);
      await this.#publishSnapshot(staged, { truncateLog: true });
      this.#staging.release(staged);
    });
  }

  openSnapshot(): Promise<SnapshotReader | undefined> {
    return this.#exclusive(async () => {
      const metadata = this.#writer.bounds.snapshot;
      return metadata && (await this.#deps.catalog.open(metadata));
    });
  }

  compact(through: LogIndex): Promise<void> {
    return this.#exclusive(async () => {
      checkCompaction(this.#writer.bounds, through);
      await this.#deps.log.dropThrough(through);
    });
  }

  readMetadata(): Promise<Uint8Array | undefined> {
    return this.#queueMetadataCall(() => readMetadataFile(this.#deps.options));
  }

  async writeMetadata(data: Uint8Array): Promise<void> {
    const copy = copyMetadata(data);
    await this.#queueMetadataCall(() => writeMetadataFile(this.#deps.options, copy));
  }

  async #queueMetadataCall<T>(operation: () => Promise<T>): Promise<T> {
    this.#checkOpen();
    const call = this.#metadataCall.then(() => this.#guard(operation));
    this.#metadataCall = call.catch(() => undefined);
    return call;
  }

  rotateKeys(): Promise<void> {
    return this.#exclusive(async () => {
      const { keys, log } = this.#deps;
      if (keys === undefined) throw invalid("the store has no key provider");
      await keys.rotate();
      await log.begin(this.#writer.start());
    });
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    this.#endSources.abort();
    clearTimeout(this.#idleTimer);
    await Promise.allSettled([...this.#saving, this.#metadataCall]);
    await this.#staging.close();
    const { log, witness, unlock } = this.#deps;
    await this.#queue.finish(async () => {
      try {
        if (this.#queue.failure === undefined) await this.#guard(() => log.mark());
      } finally {
        await witness?.close(log.durable);
        await log.close();
        await unlock();
      }
    });
  }

  // Schedules a sync mark for when the log is idle. One timer is reused, because a timer per append
  // would cost more than the append's other work.
  #markWhenIdle(): void {
    const { idleMarkMs } = this.#deps.options;
    this.#commits += 1;
    if (this.#idleTimer !== undefined || idleMarkMs === 0) return;
    const seen = this.#commits;
    this.#idleTimer = setTimeout(() => {
      this.#idleTimer = undefined;
      if (this.#closing !== undefined || this.#queue.failure !== undefined) return;
      if (this.#commits > seen) this.#markWhenIdle();
      else this.#exclusive(() => this.#deps.log.mark()).catch(() => undefined);
    }, idleMarkMs);
    this.#idleTimer.unref();
  }

  async #publishSnapshot(written: SnapshotWriter, options: SaveOptions): Promise<void> {
    const { metadata } = written;
    const record = (): Promise<void> => this.#writer.recordSnapshot(metadata, options);
    checkSnapshot(this.#writer.bounds, metadata, options);
    await this.#deps.catalog.publish(written, record);
  }

  async #exclusive<T>(operation: () => Promise<T>): Promise<T> {
    this.#checkOpen();
    return this.#queue.exclusive(async () => {
      const result = await this.#guard(operation);
      const { log, witness } = this.#deps;
      if (witness !== undefined) await witness.save(log.durable);
      return result;
    });
  }

  // Converts disk errors to RaftStoreError. Any error except a full disk stops the store.
  async #guard<T>(operation: () => Promise<T>): Promise<T> {
    try {
      return await operation();
    } catch (cause) {
      this.#throwStoreError(cause);
    }
  }

  #throwStoreError(cause: unknown): never {
    const error = toStoreError(cause, this.#deps.options.directory);
    if (error.code === "failed") this.#queue.fail(error);
    throw error;
  }

  #checkOpen(): void {
    if (this.#closing !== undefined) throw new RaftStoreError("closed", "the store is closed");
    if (this.#queue.failure !== undefined) throw this.#queue.failure;
  }
}

function toStoreError(cause: unknown, file: string): RaftStoreError {
  if (isRaftStoreError(cause)) return cause;
  const details = { file, cause };
  if (isOutOfSpace(cause)) return new RaftStoreError("disk-full", "the disk is full", details);
  const message = `a disk operation in ${file} failed: ${reasonOf(cause)}`;
  return new RaftStoreError("failed", message, details);
}
