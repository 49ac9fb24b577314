import { rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { TaskAccessError } from "@waggle/swarm-state";
import type {
  CopyHoldRequest,
  CopySpace,
  StoreHold,
  TemporaryHoldRequest,
} from "@waggle/swarm-state";
import { type Progress, storeIdOf } from "@waggle/swarm-state/internal";
import { textAt } from "../../base/json.ts";
import { logFailure } from "../../base/log-failure.ts";
import { removeTree } from "../../system/remove-tree.ts";
import type { DockerDependencies } from "../dependencies.ts";
import { listVolumes } from "../engine/volumes.ts";
import { HELD_STAGES_LABEL } from "../labels.ts";
import type { FolderVolumes } from "../volumes/folder-volumes.ts";
import { readCopySpace } from "./free-space-guard.ts";
import { HoldFolder } from "./hold-folder.ts";
import { COPY_KEEPALIVE_MS } from "./limits.ts";
import type { StoreLocks } from "./store-locks.ts";
import type { StoreVolumes } from "./store-volumes.ts";
import { runInThread } from "./thread.ts";

interface HoldDependencies extends Pick<DockerDependencies, "engine" | "logger"> {
  readonly folders: FolderVolumes;
  readonly volumes: StoreVolumes;
  readonly locks: StoreLocks;
}

/**
 * What running exports hold on this node. Only this process knows the holds, so after a restart,
 * all that they have left on the disk is abandoned.
 */
export class StoreHolds {
  readonly #deps: HoldDependencies;
  readonly #heldStoreIds = new Set<string>();
  readonly #copyHoldIds = new Set<string>();
  #volumesFolder: string | undefined;

  constructor(deps: HoldDependencies) {
    this.#deps = deps;
  }

  /** Whether an export holds this temporary store. */
  isHeld(storeId: string): boolean {
    return this.#heldStoreIds.has(storeId);
  }

  /** Implements `VolumePoints.space`. */
  async space(): Promise<CopySpace | undefined> {
    await this.removeAbandoned();
    this.#volumesFolder ??= join(
      textAt(await this.#deps.engine.call("GET", "/info"), "DockerRootDir"),
      "volumes",
    );
    const space = await readCopySpace(this.#volumesFolder, { isTemporary: true });
    return this.#heldStoreIds.size > 0 ? undefined : space;
  }

  /** Implements `VolumePoints.holdTemporary`. */
  async holdTemporary(request: TemporaryHoldRequest, progress: Progress): Promise<StoreHold> {
    const { storeId, moveIds, bytes } = request;
    const { folders, volumes, logger } = this.#deps;
    await whileWaiting(this.removeAbandoned(), progress);
    this.#heldStoreIds.add(storeId);
    const stopKeeping = folders.keepStages(moveIds);
    const release = async (): Promise<void> => {
      stopKeeping();
      this.#heldStoreIds.delete(storeId);
      await this.#removeTemporary(request).catch(logFailure(logger, "delete a temporary copy"));
    };
    try {
      const folder = await volumes.provide(storeId, { names: [], isTemporary: true, moveIds });
      const space = await readCopySpace(dirname(folder), { isTemporary: false });
      if (space !== undefined && bytes !== undefined && bytes > space.freeBytes) {
        throw new TaskAccessError("failed", "its disk has no space for the copy", {
          reason: "disk-full",
        });
      }
      return { release };
    } catch (error) {
      await release();
      throw error;
    }
  }

  /** Implements `VolumePoints.holdCopy`. `folder` is that of the store. */
  async holdCopy(
    { storeId, holdId }: CopyHoldRequest,
    folder: string,
    progress: Progress,
  ): Promise<StoreHold> {
    const hold = new HoldFolder(folder, holdId);
    const release = async (): Promise<void> => {
      this.#copyHoldIds.delete(holdId);
      await this.#removeCopy(hold);
    };
    // This kind of lock waits for an arriving copy, and refuses neither a copy nor a failover.
    const atMs = this.#deps.locks.withLock(storeId, { kind: "check" }, async (signal) => {
      this.#copyHoldIds.add(holdId);
      return runInThread("hold", { folder, holdId }, { signal });
    });
    try {
      return { atMs: await whileWaiting(atMs, progress), release };
    } catch (error) {
      await release();
      throw error;
    }
  }

  /** Deletes the temporary stores of exports that no longer hold them. Never rejects. */
  async removeAbandoned(): Promise<void> {
    const { engine, logger } = this.#deps;
    const onError = logFailure(logger, "delete the temporary copies of interrupted exports");
    const stores = await listVolumes(engine, { label: HELD_STAGES_LABEL }).catch(onError);
    for (const { name, labels } of stores ?? []) {
      const storeId = storeIdOf(name);
      if (storeId === undefined || this.isHeld(storeId)) continue;
      const moveIds = labels.get(HELD_STAGES_LABEL)?.split(",") ?? [];
      await this.#removeTemporary({ storeId, moveIds }).catch(onError);
    }
  }

  /** Deletes the held copies of a store that no export holds any more. */
  async removeAbandonedIn(folder: string): Promise<void> {
    for (const id of HoldFolder.idsIn(folder)) {
      if (!this.#copyHoldIds.has(id)) await this.#removeCopy(new HoldFolder(folder, id));
    }
  }

  /** The store goes last, because its label is the only record of the staging volumes. */
  async #removeTemporary({ storeId, moveIds }: TemporaryHoldRequest): Promise<void> {
    const { folders, locks, volumes } = this.#deps;
    await locks.withLock(storeId, { kind: "change" }, async () => {
      for (const moveId of moveIds) await folders.removeStageOf(moveId);
      await volumes.remove(storeId);
    });
  }

  async #removeCopy({ folder, manifestPath }: HoldFolder): Promise<void> {
    await rm(manifestPath, { force: true })
      .then(() => removeTree(folder))
      .catch(logFailure(this.#deps.logger, "delete what an export has kept of a standby copy"));
  }
}

async function whileWaiting<T>(work: Promise<T>, progress: Progress): Promise<T> {
  const timer = setInterval(progress, COPY_KEEPALIVE_MS);
  try {
    return await work;
  } finally {
    clearInterval(timer);
  }
}
