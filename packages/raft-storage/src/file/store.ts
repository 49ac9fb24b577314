import type {
  AppendBatch,
  RaftStore,
  SnapshotReader,
  SnapshotStage,
  StoredState,
} from "../store.ts";
import type { HardState, LogIndex, SnapshotMetadata } from "@waggle/raft-core";
import {
  batchBytes,
  batchesBody,
  type RecordBody,
  snapshotBody,
  startBody,
} from "./segment/items.ts";
import type { KeyRing } from "./keys/key-ring.ts";
import type { ResolvedOptions } from "./options.ts";
import type { SegmentLog } from "./segment/log.ts";
import type { SnapshotCatalog } from "./snapshot/catalog.ts";
import type { Witness } from "./witness.ts";
import { join } from "node:path";
import { invalid, isRaftStoreError, RaftStoreError } from "../errors.ts";
import {
  initialState,
  checkBatch,
  checkCompaction,
  checkContent,
  checkSnapshot,
  checkStage,
  lastAfter,
  type LogBounds,
  notStaged,
} from "../internal/log-bounds.ts";
import { copyMetadata } from "../internal/metadata.ts";
import { readSource } from "../internal/snapshot-source.ts";
import { Staging } from "../internal/staging.ts";
import { BATCH_BYTES_MAX } from "../limits.ts";
import { CommitQueue, type QueuedBatch } from "./commit-queue.ts";
import { readMetadataFile, writeMetadataFile } from "./metadata.ts";
import { snapshotName } from "./names.ts";
import { type SnapshotLocation, SnapshotWriter } from "./snapshot/writer.ts";
import { isOutOfSpace, reasonOf } from "./vfs/vfs.ts";

/** The components of an open store. */
export interface FileStoreDependencies {
  readonly options: ResolvedOptions;
  readonly unlock: () => Promise<void>;
  readonly keys: KeyRing | undefined;
  readonly log: SegmentLog;
  readonly witness: Witness | undefined;
  readonly catalog: SnapshotCatalog;
  readonly initial: StoredState;
}

/** A store on disk. @sealed */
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

/** Implements {@link openFileStore}. */
export class FileStore implements FileRaftStore {
  readonly #options: ResolvedOptions;
  readonly #unlock: () => Promise<void>;
  readonly #queue: CommitQueue;
  readonly #bounds: LogBounds;
  readonly #catalog: SnapshotCatalog;
  readonly #staging: Staging<SnapshotWriter>;
  readonly #keys: KeyRing | undefined;
  readonly #log: SegmentLog;
  readonly #witness: Witness | undefined;
  readonly #start: () => RecordBody;
  #initial: StoredState | undefined;
  #hardState: HardState | undefined;
  #closing: Promise<void> | undefined;
  #commits = 0;
  #idleTimer: NodeJS.Timeout | undefined;
  readonly #endSources = new AbortController();
  /** Snapshots of this member that are being written outside of the queue. */
  readonly #saving = new Set<Promise<void>>();
  /** The last call for metadata. These calls have their own queue, so that appends continue. */
  #metadataCall: Promise<unknown> = Promise.resolve();

  constructor(deps: FileStoreDependencies) {
    this.#options = deps.options;
    this.#unlock = deps.unlock;
    this.#keys = deps.keys;
    this.#log = deps.log;
    this.#witness = deps.witness;
    this.#start = () => startBody(this.#hardState, this.#bounds.snapshot);
    this.#initial = deps.initial;
    const { hardState, snapshot, entries } = deps.initial;
    this.#hardState = hardState;
    this.#bounds = { snapshot, last: entries.at(-1)?.index ?? snapshot?.index ?? 0 };
    this.#catalog = deps.catalog;
    this.#staging = new Staging((metadata) => SnapshotWriter.create(this.#location, metadata));
    const { vfs } = deps.options;
    this.#queue = new CommitQueue((group) => this.#commit(group), vfs.turn?.bind(vfs));
  }

  initial(): StoredState {
    return initialState(this.#initial);
  }

  append(batch: AppendBatch): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#checkOpen();
      checkContent(batch);
      const bodyBytes = batchBytes(batch);
      if (bodyBytes > BATCH_BYTES_MAX) {
        throw new RaftStoreError(
          "too-large",
          `the batch has ${bodyBytes} bytes; the limit is ${BATCH_BYTES_MAX}`,
        );
      }
      this.#queue.append({ batch, bodyBytes, resolve, reject });
    });
  }

  async saveSnapshot(
    metadata: SnapshotMetadata,
    chunks: AsyncIterable<Uint8Array>,
    options: { readonly truncateLog: boolean },
  ): Promise<void> {
    this.#checkOpen();
    // Later calls wait for a snapshot that replaces the log. A snapshot of this member's own state
    // joins the queue only after it is written, so that appends continue.
    if (options.truncateLog) {
      await this.#exclusive(async () => {
        checkSnapshot(this.#bounds, metadata, options);
        const written = await this.#writeSnapshot(metadata, chunks);
        await this.#publishSnapshot(written, options).finally(() => written.discard());
      });
      return;
    }
    checkSnapshot({ ...this.#bounds, last: Infinity }, metadata, options);
    const saving = this.#saveOwn(metadata, chunks);
    this.#saving.add(saving);
    await saving.finally(() => this.#saving.delete(saving));
  }

  async #saveOwn(metadata: SnapshotMetadata, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const written = await this.#guard(() => this.#writeSnapshot(metadata, chunks));
    try {
      await this.#exclusive(() => this.#publishSnapshot(written, { truncateLog: false }));
    } finally {
      // The file still exists only if the call was rejected.
      await written.discard();
    }
  }

  async stageSnapshot(metadata: SnapshotMetadata, identity: string): Promise<SnapshotStage> {
    this.#checkOpen();
    checkStage(this.#bounds, metadata, identity);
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
      const metadata = this.#bounds.snapshot;
      return metadata && (await this.#catalog.open(metadata));
    });
  }

  compact(through: LogIndex): Promise<void> {
    return this.#exclusive(async () => {
      checkCompaction(this.#bounds, through);
      await this.#log.dropThrough(through);
    });
  }

  readMetadata(): Promise<Uint8Array | undefined> {
    return this.#queueMetadataCall(() => readMetadataFile(this.#options));
  }

  async writeMetadata(data: Uint8Array): Promise<void> {
    const copy = copyMetadata(data);
    await this.#queueMetadataCall(() => writeMetadataFile(this.#options, copy));
  }

  async #queueMetadataCall<T>(operation: () => Promise<T>): Promise<T> {
    this.#checkOpen();
    const call = this.#metadataCall.then(() => this.#guard(operation));
    this.#metadataCall = call.catch(() => undefined);
    return call;
  }

  rotateKeys(): Promise<void> {
    return this.#exclusive(async () => {
      if (this.#keys === undefined) {
        throw invalid("the store has no key provider");
      }
      await this.#keys.rotate();
      await this.#log.begin(this.#start());
    });
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  get #location(): SnapshotLocation {
    return { ...this.#options, keys: this.#keys };
  }

  async #close(): Promise<void> {
    this.#endSources.abort();
    clearTimeout(this.#idleTimer);
    await Promise.allSettled([...this.#saving, this.#metadataCall]);
    await this.#staging.close();
    await this.#queue.finish(async () => {
      try {
        if (this.#queue.failure === undefined) await this.#guard(() => this.#log.mark());
      } finally {
        await this.#witness?.close(this.#log.durable);
        await this.#log.close();
        await this.#unlock();
      }
    });
  }

  #commit(group: readonly QueuedBatch[]): Promise<void> | undefined {
    const accepted = this.#accept(group);
    if (accepted.length === 0) return undefined;
    let indexMax = 0;
    let sync = false;
    for (const { batch } of accepted) {
      indexMax = Math.max(indexMax, batch.entries.at(-1)?.index ?? 0);
      sync ||= batch.sync;
    }
    const body = batchesBody(accepted);
    try {
      const committing = this.#log.commit({ body, start: this.#start, indexMax, sync });
      if (committing !== undefined) {
        return this.#guard(() => committing.then(() => this.#committed(accepted)));
      }
      return this.#committed(accepted);
    } catch (cause) {
      throw this.#handleError(cause);
    }
  }

  // Completes the batches of a group commit. A new term or vote first waits until the witness file
  // is durable: such changes are rare, and unlike lost entries, a lost vote cannot be detected by
  // the leader.
  #committed(accepted: readonly QueuedBatch[]): Promise<void> | undefined {
    const witness = this.#witness;
    if (witness !== undefined && accepted.some(({ batch }) => this.#changesVote(batch))) {
      return witness.save(this.#log.durable).then(() => this.#resolve(accepted));
    }
    witness?.note(this.#log.durable);
    this.#resolve(accepted);
    return undefined;
  }

  #changesVote({ hardState }: AppendBatch): boolean {
    if (hardState === undefined) return false;
    return hardState.term !== this.#hardState?.term || hardState.vote !== this.#hardState.vote;
  }

  #resolve(accepted: readonly QueuedBatch[]): void {
    this.#initial = undefined;
    for (const { batch, resolve } of accepted) {
      this.#bounds.last = lastAfter(this.#bounds, batch);
      this.#hardState = batch.hardState ?? this.#hardState;
      resolve();
    }
    this.#markWhenIdle();
  }

  // Schedules a sync mark for when the log is idle. One timer is reused, because a timer per append
  // would cost more than the append's other work.
  #markWhenIdle(): void {
    const { idleMarkMs } = this.#options;
    this.#commits += 1;
    if (this.#idleTimer !== undefined || idleMarkMs === 0) return;
    const seen = this.#commits;
    this.#idleTimer = setTimeout(() => {
      this.#idleTimer = undefined;
      if (this.#closing !== undefined || this.#queue.failure !== undefined) return;
      if (this.#commits > seen) this.#markWhenIdle();
      else this.#exclusive(() => this.#log.mark()).catch(() => undefined);
    }, idleMarkMs);
    this.#idleTimer.unref();
  }

  // Rejects batches that do not follow the log. The rest of the group continues.
  #accept(group: readonly QueuedBatch[]): readonly QueuedBatch[] {
    const ahead = { ...this.#bounds };
    const accepted: QueuedBatch[] = [];
    for (const queued of group) {
      try {
        checkBatch(ahead, queued.batch);
        ahead.last = lastAfter(ahead, queued.batch);
        accepted.push(queued);
      } catch (error) {
        queued.reject(error);
      }
    }
    return accepted;
  }

  async #writeSnapshot(
    metadata: SnapshotMetadata,
    chunks: AsyncIterable<Uint8Array>,
  ): Promise<SnapshotWriter> {
    const writer = await SnapshotWriter.create(this.#location, metadata);
    try {
      for await (const chunk of readSource(chunks, this.#endSources.signal)) {
        await writer.write(chunk);
      }
      await writer.finish();
      return writer;
    } catch (error) {
      await writer.discard();
      throw error;
    }
  }

  // Makes a written snapshot the current one. The record that refers to the snapshot is written
  // last; before that, the file has no effect. If there is no space for the record, the writer
  // keeps the file and can publish it later.
  async #publishSnapshot(
    written: SnapshotWriter,
    options: { readonly truncateLog: boolean },
  ): Promise<void> {
    const { vfs, directory, nowMs } = this.#options;
    const { metadata } = written;
    const name = snapshotName(metadata);
    checkSnapshot(this.#bounds, metadata, options);
    try {
      await vfs.rename(join(directory, written.name), join(directory, name));
      await vfs.syncDirectory(directory);
      await this.#recordSnapshot(metadata, options);
    } catch (error) {
      // Keep the file if the log refers to it, even if it was replaced.
      if (isOutOfSpace(error) && !this.#catalog.has(name)) {
        await vfs.rename(join(directory, name), join(directory, written.name));
      }
      throw error;
    }
    this.#catalog.add({ name, metadata, takenAtMs: nowMs() });
    await this.#catalog.prune();
  }

  async #recordSnapshot(
    metadata: SnapshotMetadata,
    options: { readonly truncateLog: boolean },
  ): Promise<void> {
    if (options.truncateLog) {
      await this.#log.reset(startBody(this.#hardState, metadata));
      this.#bounds.last = metadata.index;
    } else {
      const body = snapshotBody(metadata);
      await this.#log.commit({ body, start: this.#start, indexMax: 0, sync: true });
    }
    this.#bounds.snapshot = metadata;
    this.#initial = undefined;
  }

  async #exclusive<T>(operation: () => Promise<T>): Promise<T> {
    this.#checkOpen();
    return this.#queue.exclusive(async () => {
      const result = await this.#guard(operation);
      if (this.#witness !== undefined) await this.#witness.save(this.#log.durable);
      return result;
    });
  }

  // Converts disk errors to RaftStoreError. Any error except a full disk stops the store.
  async #guard<T>(operation: () => Promise<T>): Promise<T> {
    try {
      return await operation();
    } catch (cause) {
      throw this.#handleError(cause);
    }
  }

  #handleError(cause: unknown): RaftStoreError {
    const error = toStoreError(cause, this.#options.directory);
    if (error.code === "failed") this.#queue.fail(error);
    return error;
  }

  #checkOpen(): void {
    if (this.#closing !== undefined) throw new RaftStoreError("closed", "the store is closed");
    if (this.#queue.failure !== undefined) throw this.#queue.failure;
  }
}

function toStoreError(cause: unknown, file: string): RaftStoreError {
  if (isRaftStoreError(cause)) return cause;
  return isOutOfSpace(cause)
    ? new RaftStoreError("disk-full", "the disk is full", { file, cause })
    : new RaftStoreError("failed", `a disk operation in ${file} failed: ${reasonOf(cause)}`, {
        file,
        cause,
      });
}
