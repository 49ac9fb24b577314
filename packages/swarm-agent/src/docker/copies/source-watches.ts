import { close } from "node:fs";
import { promisify } from "node:util";
import type { CopyRequest } from "@waggle/swarm-state";
import { Locks } from "../../base/locks.ts";
import { logFailure } from "../../base/log-failure.ts";
import type { DockerDependencies } from "../dependencies.ts";
import type { WatchState } from "./change-watch.ts";

/** A watch ends this long after its last copy. The next copy then lists all files again. */
const WATCH_KEPT_MS = { standby: 25 * 3_600_000, temporary: 60_000 };

/**
 * Linux allows a user 128 queues, and a watch has two. The rest are for running copies, which need
 * them for a short pause, and for other programs.
 */
const KEPT_WATCHES_MAX = 40;

/**
 * Keeps the watch of each group of volumes from one copy to the next, and lets only one copy at a
 * time use a group's watch and index.
 */
export class SourceWatches extends Locks {
  readonly #logger: DockerDependencies["logger"];
  /** By store, the watches that no copy is using. */
  readonly #idle = new Map<string, { state: WatchState; timer: NodeJS.Timeout }>();

  constructor(logger: DockerDependencies["logger"]) {
    super();
    this.#logger = logger;
  }

  /** Cancels an earlier copy to the same store, whose manager may be gone. */
  withWatch<T extends Pick<WatchState, "kept">>(
    { storeId, names, isTemporary }: CopyRequest,
    signal: AbortSignal,
    send: (watch: WatchState, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    for (const { controller } of this.claimsOn(storeId)) controller.abort();
    return this.withLock(storeId, { signal }, async (lockSignal) => {
      const state = this.#take(storeId) ?? { queues: new Int32Array(new SharedArrayBuffer(8)) };
      try {
        const result = await send(state, lockSignal);
        const reason = result.kept?.obstacle;
        if (reason !== undefined && state.kept?.obstacle === undefined) {
          this.#logger.warn("cannot watch volumes, so each copy lists all files", {
            names,
            reason,
          });
        }
        const keptMs = WATCH_KEPT_MS[isTemporary ? "temporary" : "standby"];
        const timer = setTimeout(() => void this.#close(this.#take(storeId)), keptMs).unref();
        this.#idle.set(storeId, { state: { ...state, kept: result.kept }, timer });
        this.keepOnly(KEPT_WATCHES_MAX);
        return result;
      } catch (error) {
        await this.#close(state);
        throw error;
      }
    });
  }

  /** Ends all watches but those of the last `count` copies. */
  keepOnly(count: number): void {
    for (const storeId of this.#idle.keys()) {
      if (this.#idle.size > count) void this.#close(this.#take(storeId));
    }
  }

  #take(storeId: string): WatchState | undefined {
    const { state, timer } = this.#idle.get(storeId) ?? {};
    clearTimeout(timer);
    this.#idle.delete(storeId);
    return state;
  }

  async #close(state: WatchState | undefined): Promise<void> {
    for (const fd of state?.queues.filter(Boolean) ?? []) {
      await promisify(close)(fd).catch(logFailure(this.#logger, "end the watch of a volume"));
    }
  }
}
