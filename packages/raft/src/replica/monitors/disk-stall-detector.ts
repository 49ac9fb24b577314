import type { EventHub } from "../../events.ts";
import { isRaftError, NO_NODE, type RaftCore } from "@waggle/raft-core";
import type { ResolvedOptions } from "../../options.ts";
import type { StorageWriter } from "../log/storage-writer.ts";
import type { Monitor } from "../base/monitor.ts";

/** Dependencies of {@link DiskStallDetector}. */
export interface DiskStallDetectorDependencies {
  readonly options: Pick<ResolvedOptions, "diskStallMs" | "logger">;
  readonly core: Pick<RaftCore, "status" | "transferLeadership">;
  readonly writer: Pick<StorageWriter, "waitingMs" | "pendingBytes">;
  readonly events: Pick<EventHub, "emit">;
}

/**
 * Detects a stalled disk. A leader with a stalled disk still sends heartbeats and replicates, and
 * the others can commit without its disk. But it cannot apply entries, so no caller gets a result.
 * Therefore it transfers leadership, and retries until another member takes over.
 */
export class DiskStallDetector implements Monitor {
  readonly #deps: DiskStallDetectorDependencies;
  #sinceMs: number | undefined;
  #isSuspect = false;

  constructor(deps: DiskStallDetectorDependencies) {
    this.#deps = deps;
  }

  /** Whether a write has waited for its sync longer than `diskStallMs`. */
  get isStalled(): boolean {
    return this.#sinceMs !== undefined;
  }

  tick(nowMs: number): void {
    const { options, writer, events } = this.#deps;
    const { diskStallMs, logger } = options;
    const { waitingMs, pendingBytes } = writer;
    if (waitingMs <= diskStallMs) {
      this.#isSuspect = false;
      if (this.#sinceMs === undefined) return;
      const stalledMs = nowMs - this.#sinceMs;
      this.#sinceMs = undefined;
      logger.info("the disk responds again", { stalledMs });
      events.emit({ type: "disk-recovered", stalledMs });
      return;
    }
    if (!this.#isSuspect) {
      // After a pause of the process, timers run before the disk's completions are handled. So
      // check a second time.
      this.#isSuspect = true;
      return;
    }
    if (this.#sinceMs === undefined) {
      this.#sinceMs = nowMs - waitingMs;
      logger.warn("the disk does not respond", { waitingMs, pendingBytes });
      events.emit({ type: "disk-stalled", waitingMs, pendingBytes });
    }
    this.#transferLeadership();
  }

  // Starts a leadership transfer without waiting for proposals in flight, because they are blocked
  // by the stalled disk.
  #transferLeadership(): void {
    const { core, options } = this.#deps;
    const { role, transferee } = core.status();
    if (role !== "leader" || transferee !== NO_NODE) return;
    try {
      core.transferLeadership();
    } catch (error) {
      if (!isRaftError(error)) throw error;
      options.logger.debug("the disk hangs, and no other voter can take over leadership", {
        error,
      });
    }
  }
}
