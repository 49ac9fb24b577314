import type { ConfState, Entry, LogIndex, SnapshotMetadata, Term } from "@waggle/raft-core";
import type { RaftStore } from "@waggle/raft-storage";
import type { RaftNodeLimits, ResolvedOptions } from "../../options.ts";
import type { GuardedMachine } from "../../guards/machine.ts";
import { RaftNodeError } from "../../errors.ts";
import { withSnapshot } from "../../guards/store.ts";
import { Watchdog } from "../../guards/watchdog.ts";
import { APPLY_BATCH_BYTES, APPLY_BATCH_ENTRIES_MAX, APPLY_SLICE_MS } from "../../limits.ts";
import { StateHashes } from "./state-hashes.ts";

/**
 * Index of the snapshot from which every group starts. It is the empty state and is never restored.
 */
export const EMPTY_STATE_INDEX = 1;

/** An applied entry and its result. */
export interface AppliedResult {
  readonly index: LogIndex;
  readonly term: Term;
  readonly data: Uint8Array;
  readonly result: unknown;
}

/** The entries of one call of `apply`. */
export interface AppliedBatch {
  readonly results: readonly AppliedResult[];
  /** The position of the state machine afterwards. */
  readonly position: SnapshotMetadata;
  readonly dataBytes: number;
}

/** Dependencies of the applier. */
export interface ApplierDependencies {
  readonly options: Pick<
    ResolvedOptions,
    "applyTimeoutMs" | "clock" | "logger" | "recorder" | "soon"
  >;
  readonly stateMachine: GuardedMachine;
  readonly store: Pick<RaftStore, "openSnapshot">;
  readonly onApplied: (applied: AppliedBatch) => void;
  readonly onRestored: (metadata: SnapshotMetadata) => void;
  /**
   * Called when the state machine failed or the snapshot could not be read. Then nothing more is
   * applied.
   */
  readonly onFailed: (error: unknown) => void;
}

type Job =
  | { readonly type: "entries"; readonly entries: readonly Entry[]; readonly confState: ConfState }
  | { readonly type: "restore"; readonly metadata: SnapshotMetadata };

/**
 * Feeds the state machine independently of the main loop, so that a slow one does not delay
 * heartbeats.
 */
export class Applier {
  readonly hashes: StateHashes;
  readonly #deps: ApplierDependencies;
  readonly #watchdog: Watchdog;
  #jobs: Job[] = [];
  #queuedBytes = 0;
  #queuedEntries = 0;
  #applied: LogIndex;
  #running: Promise<void> | undefined;
  #stopped = false;
  #sliceStartMs = 0;

  constructor(deps: ApplierDependencies, applied: LogIndex) {
    this.#deps = deps;
    this.#applied = applied;
    this.hashes = new StateHashes({ ...deps, logger: deps.options.logger });
    this.#watchdog = new Watchdog(deps.options, {
      timeoutMs: deps.options.applyTimeoutMs,
      onTimeout: (message) =>
        deps.onFailed(new RaftNodeError("state-machine", message, { outcome: "unknown" })),
    });
  }

  /** Index of the last applied entry. */
  get applied(): LogIndex {
    return this.#applied;
  }

  /** Whether the state machine has exactly the entries up to `applied`. */
  get isIdle(): boolean {
    return this.#running === undefined;
  }

  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  get queuedEntries(): number {
    return this.#queuedEntries;
  }

  /** Whether the queue exceeds its limits, so that nothing should be added. */
  isFull(limits: Pick<RaftNodeLimits, "applyQueueBytesMax" | "applyQueueEntriesMax">): boolean {
    const { applyQueueBytesMax, applyQueueEntriesMax } = limits;
    return this.#queuedBytes > applyQueueBytesMax || this.#queuedEntries > applyQueueEntriesMax;
  }

  /** Queues committed entries. `confState` has the members after the last entry. */
  apply(entries: readonly Entry[], confState: ConfState): void {
    if (entries.length === 0) return;
    this.#queuedBytes += bytesOf(entries);
    this.#queuedEntries += entries.length;
    this.#push({ type: "entries", entries, confState });
  }

  /** Queues a restore from the store's newest snapshot. */
  restore(metadata: SnapshotMetadata): void {
    this.#push({ type: "restore", metadata });
  }

  /** Stops applying. Resolves when the current batch is done. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#jobs = [];
    this.#queuedBytes = 0;
    this.#queuedEntries = 0;
    this.#watchdog.stop();
    await this.#running;
  }

  #push(job: Job): void {
    if (this.#stopped) return;
    this.#jobs.push(job);
    this.#running ??= this.#run();
  }

  async #run(): Promise<void> {
    // Lets the commit notices leave first, so that all members apply the entries at the same time.
    await this.#beginSlice();
    try {
      for (let job = this.#jobs.shift(); job !== undefined; job = this.#jobs.shift()) {
        if (job.type === "entries") await this.#applyEntries(job);
        else await this.#restore(job.metadata);
      }
    } catch (error) {
      this.#stopped = true;
      this.#jobs = [];
      this.#deps.onFailed(error);
    }
    this.#watchdog.end();
    this.#running = undefined;
  }

  async #applyEntries(job: Job & { readonly type: "entries" }): Promise<void> {
    const { confState } = job;
    // The restored snapshot may be newer than requested, and may include entries that are still
    // queued.
    const entries = job.entries.filter(({ index }) => index > this.#applied);
    const own = entries.filter(({ kind, data }) => kind === "normal" && data.byteLength > 0);
    const outcomes: unknown[] = [];
    const last = entries.at(-1);
    for (let done: number = this.#applied; last !== undefined && done < last.index;) {
      const checkpoint = this.hashes.checkpointAfter(done);
      const part = own.filter(({ index }) => index > done && index <= checkpoint);
      for (const batch of batchesOf(part, this.#deps.stateMachine)) {
        outcomes.push(...(await this.#feed(batch)));
      }
      if (checkpoint <= last.index) this.hashes.take(checkpoint);
      done = checkpoint;
    }
    this.#queuedBytes = Math.max(0, this.#queuedBytes - bytesOf(job.entries));
    this.#queuedEntries = Math.max(0, this.#queuedEntries - job.entries.length);
    if (last === undefined) return;
    this.#applied = last.index;
    let at = 0;
    const results = entries.map((entry) => {
      const isOwn = own[at] === entry;
      const result = isOwn ? outcomes[at] : entry.kind === "normal" ? undefined : confState;
      if (isOwn) at += 1;
      return { index: entry.index, term: entry.term, data: entry.data, result };
    });
    const position = { index: last.index, term: last.term, confState };
    this.#deps.onApplied({ results, position, dataBytes: bytesOf(entries) });
  }

  async #feed(entries: readonly Entry[]): Promise<readonly unknown[]> {
    const { options, stateMachine } = this.#deps;
    if (options.clock.now() - this.#sliceStartMs >= APPLY_SLICE_MS) await this.#beginSlice();
    // Copies, because the log still sends these bytes to members that are behind.
    const batch = entries.map(({ index, data }) => ({ index, data: copyOf(data) }));
    const startedMs = options.clock.now();
    if (!this.#stopped) this.#watchdog.begin("the state machine's apply");
    const results = await stateMachine.apply(batch);
    options.recorder.applied(entries, startedMs);
    return results;
  }

  /** Yields to the event loop, and starts a new time slice. */
  async #beginSlice(): Promise<void> {
    const { options } = this.#deps;
    await new Promise<void>((resolve) => options.soon(resolve));
    this.#sliceStartMs = options.clock.now();
  }

  async #restore(metadata: SnapshotMetadata): Promise<void> {
    if (metadata.index <= this.#applied) return;
    this.#watchdog.begin("the state machine's restore");
    const restored = await restoreNewest(this.#deps, metadata);
    this.#applied = restored.index;
    this.#deps.onRestored(restored);
  }
}

/**
 * Restores the state machine from the store's newest snapshot, which is at least as new as
 * `metadata`. Returns its metadata.
 * @throws RaftNodeError `state-machine`, `storage`; RaftStoreError.
 */
export async function restoreNewest(
  deps: Pick<ApplierDependencies, "stateMachine" | "store">,
  metadata: SnapshotMetadata,
): Promise<SnapshotMetadata> {
  if (metadata.index === EMPTY_STATE_INDEX) return metadata;
  return withSnapshot(deps.store, metadata.index, async (newest, chunks) => {
    await deps.stateMachine.restore(newest.index, copiesOf(chunks));
    return newest;
  });
}

// The store may reuse its buffer, and the state machine may keep a chunk.
async function* copiesOf(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) yield Uint8Array.prototype.slice.call(chunk);
}

function* batchesOf(
  entries: readonly Entry[],
  machine: GuardedMachine,
): Generator<readonly Entry[]> {
  let batch: Entry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    bytes += entry.data.byteLength;
    const isFull = batch.push(entry) >= APPLY_BATCH_ENTRIES_MAX || bytes >= APPLY_BATCH_BYTES;
    if (!isFull && !machine.isCostlyEntry(entry.data)) continue;
    yield batch;
    batch = [];
    bytes = 0;
  }
  if (batch.length > 0) yield batch;
}

/**
 * Copies entry data. The proposer's own data keeps its representation (a Buffer, or a whole
 * ArrayBuffer), because applications may rely on it.
 */
function copyOf(data: Uint8Array): Uint8Array {
  if (data instanceof Buffer) return Buffer.from(data);
  if (data.byteLength === data.buffer.byteLength) return data.slice();
  // The pool of Buffer is ten times faster than a new ArrayBuffer.
  const { buffer, byteOffset, byteLength } = Buffer.from(data);
  return new Uint8Array(buffer, byteOffset, byteLength);
}

function bytesOf(entries: readonly Entry[]): number {
  return entries.reduce((sum, { data }) => sum + data.byteLength, 0);
}
