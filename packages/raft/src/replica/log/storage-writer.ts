import type { AppendRecord } from "../../telemetry/recorder.ts";
import type { RaftStore } from "@waggle/raft-storage";
import type { ResolvedOptions } from "../../options.ts";
import type { HardState, NodeId, SnapshotMetadata, StorageAppend } from "@waggle/raft-core";
import { APPEND_THREAD } from "@waggle/raft-core";
import { Watchdog } from "../../guards/watchdog.ts";
import { isCode } from "../../internal/is-code.ts";
import { DISK_FULL_RETRY_MS } from "../../limits.ts";

/** Dependencies for writing. */
export interface StorageWriterDependencies {
  readonly options: Pick<ResolvedOptions, "clock" | "logger" | "recorder">;
  readonly store: Pick<RaftStore, "append">;
  /** Installs a received snapshot, which then replaces the log. */
  readonly install: (metadata: SnapshotMetadata) => Promise<void>;
  /**
   * Called in order of the requests when a request and all earlier ones are complete. Its responses
   * can be sent.
   */
  readonly onDone: (request: StorageAppend) => void;
  readonly onFailed: (error: unknown) => void;
}

interface Job extends AppendRecord {
  /** Whether its snapshot is installed. A retry then writes only the rest. */
  isInstalled: boolean;
  isDone: boolean;
}

/**
 * Raft's storage thread (thesis, 10.2.1). It accepts requests without waiting for the disk, so that
 * heartbeats, votes and replication continue, and reports them in order. Requests during a sync
 * share the next one. Only a snapshot is installed alone, after all earlier requests and before all
 * later ones.
 *
 * If the disk is full, it waits and then repeats the failed request and all later ones in the same
 * order. None of them was reported, so nobody relies on the state in between.
 */
export class StorageWriter {
  readonly #deps: StorageWriterDependencies;
  readonly #watchdog: Watchdog;
  /** Requests that are not reported yet, oldest first. */
  readonly #jobs: Job[] = [];
  /** Those of them that were not passed to the store yet. */
  #unstarted: Job[] = [];
  /** The most recently started write replaces the log. */
  #isInstalling = false;
  #isStopped = false;
  /**
   * The first write that failed because the disk is full. The store gets nothing more until the
   * retry.
   */
  #refused: Job | undefined;
  #inFlight = 0;
  #isRetryDue = false;
  #cancelRetry: () => void = () => undefined;
  #pendingBytes = 0;
  /** A request for a new commit index that waits for the next write. */
  #postponed: StorageAppend | undefined;

  constructor(deps: StorageWriterDependencies) {
    this.#deps = deps;
    this.#watchdog = new Watchdog(deps.options);
  }

  /** Bytes of entries that are not durable. */
  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  /** Number of incomplete requests. */
  get pendingRequests(): number {
    return this.#jobs.length;
  }

  /** How long the oldest write has waited for its sync, in milliseconds; 0 if none waits. */
  get waitingMs(): number {
    const oldest = this.#jobs.find(({ sync }) => sync);
    return oldest === undefined ? 0 : this.#deps.options.clock.now() - oldest.askedMs;
  }

  /**
   * Requests a write. `sync` is false if the data may be lost in a crash. Its responses then depend
   * only on earlier requests, which complete first. A commit index alone is written with the next
   * request, or by {@link flush}.
   */
  write(request: StorageAppend, sync: boolean): void {
    const { from, hardState, entries, snapshot, responses } = request;
    if (!sync && entries.length === 0 && snapshot === undefined) {
      if (hardState !== undefined) this.#postponed = hardStateWrite(from, hardState);
      if (responses.length > 0) this.#add({ ...request, hardState: undefined }, false);
      return;
    }
    const postponed = hardState === undefined ? this.#postponed?.hardState : undefined;
    this.#postponed = undefined;
    this.#add(postponed === undefined ? request : { ...request, hardState: postponed }, sync);
  }

  /** Passes a postponed commit index to the store. */
  flush(): void {
    const postponed = this.#postponed;
    this.#postponed = undefined;
    if (postponed !== undefined) this.#add(postponed, false);
  }

  /** Flushes, and stops retrying. */
  stop(): void {
    this.flush();
    this.#isStopped = true;
    this.#cancelRetry();
    this.#watchdog.stop();
  }

  #watchOldest(): void {
    if (this.#jobs.length === 0 || this.#isStopped) this.#watchdog.end();
    else this.#watchdog.begin("the store's append or installSnapshot");
  }

  #add(request: StorageAppend, sync: boolean): void {
    const bytes = request.entries.reduce((sum, { data }) => sum + data.byteLength, 0);
    const askedMs = this.#deps.options.clock.now();
    const job = { request, sync, bytes, askedMs, isInstalled: false, isDone: false };
    this.#pendingBytes += bytes;
    this.#jobs.push(job);
    if (this.#jobs.length === 1) this.#watchOldest();
    this.#unstarted.push(job);
    this.#startNext();
  }

  #startNext(): void {
    for (let job = this.#unstarted[0]; job !== undefined; job = this.#unstarted[0]) {
      const isInstalling = job.request.snapshot !== undefined;
      const mustBeAlone = isInstalling || this.#isInstalling;
      if (this.#refused !== undefined || (mustBeAlone && this.#inFlight > 0)) return;
      this.#unstarted.shift();
      this.#isInstalling = isInstalling;
      this.#inFlight += 1;
      this.#start(job).then(
        () => {
          this.#inFlight -= 1;
          this.#finish(job);
        },
        (error: unknown) => {
          this.#inFlight -= 1;
          this.#onRefused(job, error);
        },
      );
    }
  }

  #onRefused(job: Job, error: unknown): void {
    if (this.#isStopped) return;
    const isWaiting = this.#refused !== undefined;
    const isOutOfSpace = isCode(error, "disk-full") || (isWaiting && isCode(error, "gap"));
    if (!isOutOfSpace) {
      this.#deps.onFailed(error);
      return;
    }
    if (!isWaiting) {
      const { clock, logger } = this.#deps.options;
      logger.warn("the disk is full: waiting to write the log", { error });
      this.#cancelRetry = clock.setTimer(DISK_FULL_RETRY_MS, () => {
        this.#isRetryDue = true;
        this.#retry();
      });
    }
    this.#refused = this.#olderOf(this.#refused ?? job, job);
    this.#retry();
  }

  #olderOf(one: Job, other: Job): Job {
    return this.#jobs.indexOf(one) < this.#jobs.indexOf(other) ? one : other;
  }

  /** Retries after the delay, and once the store has answered all earlier writes. */
  #retry(): void {
    if (!this.#isRetryDue || this.#inFlight > 0 || this.#refused === undefined) return;
    this.#unstarted = this.#jobs.slice(this.#jobs.indexOf(this.#refused));
    for (const job of this.#unstarted) job.isDone = false;
    this.#refused = undefined;
    this.#isRetryDue = false;
    this.#startNext();
  }

  async #start(job: Job): Promise<void> {
    const { request, sync } = job;
    const { snapshot, hardState, entries } = request;
    if (snapshot !== undefined && !job.isInstalled) {
      await this.#deps.install(snapshot.metadata);
      job.isInstalled = true;
    }
    if (hardState === undefined && entries.length === 0) return;
    await this.#deps.store.append({ hardState, entries, sync });
    this.#deps.options.recorder.appended(job);
  }

  #finish(job: Job): void {
    job.isDone = true;
    for (let first = this.#jobs[0]; first?.isDone === true; first = this.#jobs[0]) {
      this.#jobs.shift();
      this.#watchOldest();
      this.#pendingBytes -= first.bytes;
      this.#deps.onDone(first.request);
    }
    this.#startNext();
    this.#retry();
  }
}

/** A request that writes only the hard state, and has no responses. */
export function hardStateWrite(from: NodeId, hardState: HardState): StorageAppend {
  const nothing = { snapshot: undefined, entries: [], responses: [] };
  return { type: "storage-append", from, to: APPEND_THREAD, hardState, ...nothing };
}
