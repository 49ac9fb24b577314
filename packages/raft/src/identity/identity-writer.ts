import { isDeepStrictEqual } from "node:util";
import type { RaftStore } from "@waggle/raft-storage";
import { isCode } from "../internal/is-code.ts";
import { DISK_FULL_RETRY_MS, HIGH_WATER_MARK_SAVE_MS } from "../limits.ts";
import type { ResolvedOptions } from "../options.ts";
import { type StoredIdentity, writeIdentity } from "./stored-identity.ts";

/** Dependencies of an {@link IdentityWriter}. */
export interface IdentityWriterDependencies {
  readonly options: Pick<ResolvedOptions, "clock" | "logger">;
  readonly store: RaftStore;
  readonly onSaved: () => void;
  readonly onFailed: (error: unknown) => void;
}

/**
 * Saves the identity in the background: advancing high-water marks every few seconds, all other
 * changes immediately.
 */
export class IdentityWriter {
  readonly #deps: IdentityWriterDependencies;
  #saved: StoredIdentity;
  #savedAtMs = -Infinity;
  #blockedUntilMs = -Infinity;

  constructor(deps: IdentityWriterDependencies, saved: StoredIdentity) {
    this.#deps = deps;
    this.#saved = saved;
  }

  /** The identity as last made durable. */
  get saved(): StoredIdentity {
    return this.#saved;
  }

  /** Starts a write if one is due. Call it after each change, and periodically. */
  saveIfDue(identity: StoredIdentity): void {
    const nowMs = this.#deps.options.clock.now();
    if (identity === this.#saved || nowMs < this.#blockedUntilMs) return;
    const isDue = nowMs >= this.#savedAtMs + HIGH_WATER_MARK_SAVE_MS;
    if (isDue || isUrgentChange(this.#saved, identity)) this.save(identity);
  }

  /** Starts a write now. The store's `close` waits for it. */
  save(identity: StoredIdentity): void {
    if (identity !== this.#saved) this.#write(identity).catch(this.#deps.onFailed);
  }

  async #write(identity: StoredIdentity): Promise<void> {
    const { options, store, onSaved } = this.#deps;
    this.#blockedUntilMs = Infinity;
    try {
      await writeIdentity(store, identity);
    } catch (error) {
      if (!isCode(error, "disk-full")) throw error;
      options.logger.warn("the disk is full: waiting to write the metadata", { error });
      this.#blockedUntilMs = options.clock.now() + DISK_FULL_RETRY_MS;
      return;
    }
    this.#saved = identity;
    this.#savedAtMs = options.clock.now();
    this.#blockedUntilMs = -Infinity;
    onSaved();
  }
}

/** Whether anything other than the positions of high-water marks has changed. */
export function isUrgentChange(before: StoredIdentity, after: StoredIdentity): boolean {
  return !isDeepStrictEqual(withoutPositions(before), withoutPositions(after));
}

function withoutPositions({ record, ...rest }: StoredIdentity): object {
  const marks = Object.entries(record.marks).map(([id, { hasGroupId }]) => [id, hasGroupId]);
  return { ...rest, ...record, marks };
}
