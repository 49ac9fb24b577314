import type { RaftCore, StorageAppend } from "@waggle/raft-core";
import { hardStateWrite, type StorageWriter } from "../log/storage-writer.ts";

/** Dependencies of {@link DurableMembers}. */
export interface DurableMembersDependencies {
  readonly core: Pick<RaftCore, "id" | "status">;
  readonly writer: Pick<StorageWriter, "write">;
}

/**
 * Ensures that a crash does not restore the members from before a change. The commit index, which
 * determines them, is usually synced only together with other data. If it were lost, this node
 * might need the vote of a member that was removed and has already stopped.
 */
export class DurableMembers {
  readonly #deps: DurableMembersDependencies;
  #write: StorageAppend | undefined;

  constructor(deps: DurableMembersDependencies) {
    this.#deps = deps;
  }

  /** Whether the current members are durable. */
  get areDurable(): boolean {
    return this.#write === undefined;
  }

  /** Writes the commit index after a membership change was committed. */
  changed(): void {
    const { core, writer } = this.#deps;
    const { term, vote, commit } = core.status();
    this.#write = hardStateWrite(core.id, { term, vote, commit });
    writer.write(this.#write, true);
  }

  /** Handles a completed write. Returns whether it made the current members durable. */
  written(request: StorageAppend): boolean {
    if (request !== this.#write) return false;
    this.#write = undefined;
    return true;
  }
}
