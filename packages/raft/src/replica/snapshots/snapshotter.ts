import { type AppliedBatch, type Applier, EMPTY_STATE_INDEX } from "../apply/applier.ts";
import type { LogIndex, NodeId, RaftCore, SnapshotMetadata } from "@waggle/raft-core";
import type { RaftStore } from "@waggle/raft-storage";
import type { ResolvedOptions } from "../../options.ts";
import { logIndex } from "@waggle/raft-core";
import { SnapshotRejectedError } from "../../guards/errors.ts";
import { storeSnapshot } from "../../guards/take-snapshot.ts";
import { Watchdog } from "../../guards/watchdog.ts";
import { isCode } from "../../internal/is-code.ts";
import { DISK_FULL_RETRY_MS, SNAPSHOT_ENTRY_BYTES } from "../../limits.ts";
import { LogRetention } from "./log-retention.ts";
import { membersOf } from "../base/members.ts";

/** Dependencies for taking snapshots. */
export interface SnapshotterDependencies {
  readonly options: Pick<
    ResolvedOptions,
    | "clock"
    | "snapshotIntervalEntries"
    | "isSnapshotIntervalScaled"
    | "snapshotIntervalBytes"
    | "trailingEntries"
    | "trailingBytes"
    | "stateMachine"
    | "trialMachine"
    | "releasedBytes"
    | "limits"
    | "logger"
    | "recorder"
  >;
  readonly store: Pick<RaftStore, "saveSnapshot" | "openSnapshot" | "compact">;
  readonly core: Pick<RaftCore, "compact" | "id" | "status">;
  readonly applier: Pick<Applier, "applied" | "queuedEntries">;
  readonly isAlive: (peer: NodeId) => boolean;
  readonly onFailed: (error: unknown) => void;
}

/** Takes a snapshot after a number of entries or bytes, then deletes the log that it covers. */
export class Snapshotter {
  readonly #deps: SnapshotterDependencies;
  readonly #logRetention = new LogRetention();
  readonly #watchdog: Watchdog;
  #newestIndex: number;
  /** The last snapshot that failed verification. The next one is due an interval later. */
  #rejectedSnapshot: { readonly index: number; readonly error: Error } | undefined;
  /** Size of the last snapshot that this node took or restored. */
  #newestBytes = 0;
  /** Data of all applied entries. */
  #dataBytes = 0;
  /** The value of `#staleBytes` at the newest snapshot. */
  #staleBytesBefore = 0;
  #position: SnapshotMetadata | undefined;
  /** A caller waits for a snapshot that includes this entry. */
  #wantedIndex = 0;
  #isStopped = false;
  #running: Promise<void> | undefined;
  #waitsUntilMs = -Infinity;

  constructor(deps: SnapshotterDependencies, newestIndex: number) {
    this.#deps = deps;
    this.#watchdog = new Watchdog(deps.options);
    this.#newestIndex = newestIndex;
    if (newestIndex > EMPTY_STATE_INDEX) this.restored();
  }

  /** Takes a snapshot if one is due. The state machine is exactly at the end of the batch. */
  consider({ results, position, dataBytes }: AppliedBatch): void {
    this.#logRetention.applied(results.length, dataBytes, position.index);
    this.#dataBytes += dataBytes;
    this.#position = position;
    const triedIndex = Math.max(this.#newestIndex, this.#rejectedSnapshot?.index ?? 0);
    const entries = position.index - triedIndex;
    const isDue = this.#isDueByEntries(entries) || this.#isDueByBytes();
    if (isDue || this.#wantedIndex > triedIndex) this.#start(position);
  }

  /** Asks for a snapshot that includes an applied entry. Repeat the call while it is `pending`. */
  request(index: number): "taken" | "pending" | "disk-full" {
    if (index <= this.#newestIndex) return "taken";
    if (this.#rejectedSnapshot !== undefined && index <= this.#rejectedSnapshot.index) {
      throw this.#rejectedSnapshot.error;
    }
    if (this.#deps.options.clock.now() < this.#waitsUntilMs) return "disk-full";
    this.#wantedIndex = Math.max(this.#wantedIndex, index);
    if (this.#position !== undefined && this.#isIdleAt(this.#position)) this.#start(this.#position);
    return "pending";
  }

  /** Called when the installation of a snapshot from the leader is queued. */
  received(index: number): void {
    this.#newestIndex = Math.max(this.#newestIndex, index);
  }

  /** Called when the state machine has restored a snapshot. The log is measured from there. */
  restored(): void {
    this.#newestBytes = this.#deps.options.stateMachine.restoredBytes;
    this.#staleBytesBefore = this.#staleBytes();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#watchdog.stop();
    await this.#running;
  }

  // Estimates the bytes that count towards the next snapshot. One is due when log and snapshot
  // together are about twice the state, so released bytes count twice.
  #staleBytes(): number {
    return this.#dataBytes + 2 * this.#deps.options.releasedBytes();
  }

  #isDueByEntries(entries: number): boolean {
    const { options } = this.#deps;
    if (entries < options.snapshotIntervalEntries()) return false;
    if (!options.isSnapshotIntervalScaled) return true;
    const dataBytes = Math.max(0, this.#staleBytes() - this.#staleBytesBefore);
    return entries * SNAPSHOT_ENTRY_BYTES + dataBytes >= this.#newestBytes;
  }

  #isDueByBytes(): boolean {
    const bytesMax = Math.max(this.#deps.options.snapshotIntervalBytes, this.#newestBytes);
    return this.#staleBytes() - this.#staleBytesBefore >= bytesMax;
  }

  #start(position: SnapshotMetadata): void {
    const { options } = this.#deps;
    if (this.#running !== undefined || options.clock.now() < this.#waitsUntilMs) return;
    if (position.index <= this.#newestIndex) return;
    // After a restart, a removed member must find its removal in the log, which a snapshot would
    // replace.
    if (!membersOf(position.confState).has(this.#deps.core.id)) return;
    this.#logRetention.mark(position.index);
    const call = "the state machine's snapshot, or the store's work on it,";
    this.#running = this.#watchdog.watch(call, this.#take(position)).finally(() => {
      this.#running = undefined;
      this.#catchUp(position);
    });
  }

  // Checks whether another snapshot is already due. Large entries may have been applied during the
  // last one, and no further entry may follow.
  #catchUp(taken: SnapshotMetadata): void {
    const position = this.#position;
    if (this.#isStopped || position === undefined || position === taken) return;
    if (this.#isIdleAt(position) && this.#isDueByBytes()) this.#start(position);
  }

  #isIdleAt({ index }: SnapshotMetadata): boolean {
    const { applier } = this.#deps;
    return applier.queuedEntries === 0 && applier.applied === index;
  }

  #compactable(wanted: number): LogIndex {
    const { core, isAlive } = this.#deps;
    const { firstIndex, peers } = core.status();
    const behind = peers.filter(({ id }) => id !== core.id && isAlive(id));
    return logIndex(Math.max(0, this.#logRetention.deletableUpTo(wanted, { firstIndex, behind })));
  }

  async #take(position: SnapshotMetadata): Promise<void> {
    const { options, store, core, onFailed } = this.#deps;
    const startedMs = options.clock.now();
    const staleBytes = this.#staleBytes();
    try {
      const trailing = this.#logRetention.startOfLast(options.trailingBytes);
      this.#newestBytes = await storeSnapshot(store, position, options);
      this.#staleBytesBefore = staleBytes;
      options.recorder.snapshotTaken(position.index, startedMs);
      // A newer snapshot from the leader may have arrived meanwhile. Then the core has already
      // moved on.
      if (position.index <= this.#newestIndex) return;
      this.#newestIndex = position.index;
      const through = this.#compactable(
        Math.max(position.index - options.trailingEntries(), trailing),
      );
      core.compact(position, through);
      await store.compact(through);
      options.logger.info("took a snapshot", { index: position.index });
    } catch (error) {
      if (isCode(error, "stale-snapshot", "closed")) return;
      if (error instanceof SnapshotRejectedError) {
        this.#rejectedSnapshot = { index: position.index, error };
        this.#staleBytesBefore = staleBytes;
        options.logger.error("refused a snapshot, keeping the log", { error });
        return;
      }
      if (!isCode(error, "disk-full")) {
        onFailed(error);
        return;
      }
      this.#waitsUntilMs = options.clock.now() + DISK_FULL_RETRY_MS;
      options.logger.warn("the disk is full: could not take a snapshot, keeping the log", {
        error,
      });
    }
  }
}
