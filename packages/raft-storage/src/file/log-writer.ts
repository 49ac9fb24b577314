import type { HardState, SnapshotMetadata } from "@waggle/raft-core";
import { checkBatch, initialState, lastAfter, type LogBounds } from "../internal/log-bounds.ts";
import type { AppendBatch, StoredState } from "../store.ts";
import type { QueuedBatch } from "./commit-queue.ts";
import { batchesBody, type RecordBody, snapshotBody, startBody } from "./segment/items.ts";
import type { SegmentLog } from "./segment/log.ts";
import type { Witness } from "./witness.ts";

/** How to save a snapshot. */
export interface SaveOptions {
  /** Whether the snapshot replaces the log. */
  readonly truncateLog: boolean;
}

/** Dependencies of {@link LogWriter}. */
export interface LogWriterDependencies {
  readonly log: SegmentLog;
  readonly witness: Witness | undefined;
  /** Called after the batches of a group commit are resolved. */
  readonly onCommitted: () => void;
  /** Throws the error with which the group is rejected. */
  readonly onDiskError: (cause: unknown) => never;
}

/**
 * Writes batches and snapshot records to the log, and tracks the state that they leave. Writes must
 * not overlap, so the store makes them from its queue.
 */
export class LogWriter {
  readonly bounds: LogBounds;
  /** Returns the first record for a new segment. */
  readonly start = (): RecordBody => startBody(this.#hardState, this.bounds.snapshot);
  readonly #deps: LogWriterDependencies;
  #initial: StoredState | undefined;
  #hardState: HardState | undefined;

  constructor(deps: LogWriterDependencies, initial: StoredState) {
    const { hardState, snapshot, entries } = initial;
    this.#deps = deps;
    this.#initial = initial;
    this.#hardState = hardState;
    this.bounds = { snapshot, last: entries.at(-1)?.index ?? snapshot?.index ?? 0 };
  }

  /** The state at open. @throws RaftStoreError `invalid-argument` after the first write. */
  initial(): StoredState {
    return initialState(this.#initial);
  }

  /** Writes the batches as one record. Returns undefined if it completed synchronously. */
  commit(group: readonly QueuedBatch[]): Promise<void> | undefined {
    const accepted = this.#accept(group);
    if (accepted.length === 0) return undefined;
    let indexMax = 0;
    let sync = false;
    for (const { batch } of accepted) {
      indexMax = Math.max(indexMax, batch.entries.at(-1)?.index ?? 0);
      sync ||= batch.sync;
    }
    const body = batchesBody(accepted);
    const { log, onDiskError } = this.#deps;
    try {
      const committing = log.commit({ body, start: this.start, indexMax, sync });
      if (committing === undefined) return this.#committed(accepted);
      return committing.then(() => this.#committed(accepted)).catch(onDiskError);
    } catch (cause) {
      return onDiskError(cause);
    }
  }

  /** Makes a snapshot the current one in the log. File system errors are thrown unchanged. */
  async recordSnapshot(metadata: SnapshotMetadata, options: SaveOptions): Promise<void> {
    if (options.truncateLog) {
      await this.#deps.log.reset(startBody(this.#hardState, metadata));
      this.bounds.last = metadata.index;
    } else {
      const body = snapshotBody(metadata);
      await this.#deps.log.commit({ body, start: this.start, indexMax: 0, sync: true });
    }
    this.bounds.snapshot = metadata;
    this.#initial = undefined;
  }

  // Rejects batches that do not follow the log. The rest of the group continues.
  #accept(group: readonly QueuedBatch[]): readonly QueuedBatch[] {
    const ahead = { ...this.bounds };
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

  // Completes the batches of a group commit. A new term or vote first waits until the witness file
  // is durable: such changes are rare, and unlike lost entries, a lost vote cannot be detected by
  // the leader.
  #committed(accepted: readonly QueuedBatch[]): Promise<void> | undefined {
    const { log, witness } = this.#deps;
    if (witness !== undefined && accepted.some(({ batch }) => this.#changesVote(batch))) {
      return witness.save(log.durable).then(() => this.#resolve(accepted));
    }
    witness?.note(log.durable);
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
      this.bounds.last = lastAfter(this.bounds, batch);
      this.#hardState = batch.hardState ?? this.#hardState;
      resolve();
    }
    this.#deps.onCommitted();
  }
}
