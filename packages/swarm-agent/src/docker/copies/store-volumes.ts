import { join } from "node:path";
import { storeVolumeName } from "@waggle/swarm-state/internal";
import { protectStore } from "../../migrations/prunable-store.ts";
import { removeTree } from "../../system/remove-tree.ts";
import type { EngineClient } from "../engine/client.ts";
import { createVolume, type EngineVolume, inspectVolume } from "../engine/volumes.ts";
import { HELD_STAGES_LABEL, STORE_LABEL, STORED_VOLUMES_LABEL } from "../labels.ts";
import { removeVolume } from "../volumes/engine-calls.ts";
import { readSummary } from "./manifest.ts";

/**
 * Driver options that protect a volume, since the Engine never prunes one with options. The options
 * take effect only if a container mounts the volume, which then gets an empty folder. The store is
 * in the volume's own folder on the disk, as it would be without them.
 */
const NOT_PRUNED = { type: "tmpfs", device: "tmpfs" };

/**
 * Manages the Docker volumes that contain copy stores. Hold the store's lock for every modifying
 * call.
 */
export class StoreVolumes {
  readonly #engine: EngineClient;

  constructor(engine: EngineClient) {
    this.#engine = engine;
  }

  /** The folder of a copy store. `undefined` if its volume does not exist. Changes nothing. */
  async find(storeId: string): Promise<string | undefined> {
    const volume = await inspectVolume(this.#engine, storeVolumeName(storeId));
    return volume === undefined ? undefined : folderOf(volume);
  }

  /** As {@link find}, but it creates a missing volume for these `names`. */
  async provide(
    storeId: string,
    store: {
      readonly names: readonly string[];
      readonly isTemporary: boolean;
      /** For the temporary store of an export: the ids of its staging volumes. */
      readonly moveIds?: readonly string[];
    },
  ): Promise<string> {
    return (await this.find(storeId)) ?? this.#create(storeVolumeName(storeId), store);
  }

  /** Migrates the volume of a standby copy from before 0.12.0. See {@link protectStore}. */
  protect(storeId: string): Promise<void> {
    const inspect = async (name: string) => {
      const volume = await inspectVolume(this.#engine, name);
      const isPrunable = volume?.labels.get(STORE_LABEL) === "standby" && volume.isLocal;
      return volume && { folder: folderOf(volume), isPrunable };
    };
    const create = async (name: string, folder: string) =>
      this.#create(name, await describe(folder));
    const remove = (name: string) => removeVolume(this.#engine, name);
    return protectStore({ inspect, create, remove }, storeVolumeName(storeId));
  }

  async remove(storeId: string): Promise<void> {
    const folder = await this.find(storeId);
    if (folder === undefined) return;
    // The Engine needs free disk space to delete a volume, and is slow to respond for a large one.
    for (const path of [folder, `${folder}-arriving`]) await removeTree(path);
    await removeVolume(this.#engine, storeVolumeName(storeId));
  }

  async #create(
    name: string,
    { names, isTemporary, moveIds }: Parameters<StoreVolumes["provide"]>[1],
  ): Promise<string> {
    const labels = isTemporary
      ? { [STORE_LABEL]: "temporary", ...(moveIds && { [HELD_STAGES_LABEL]: moveIds.join() }) }
      : { [STORE_LABEL]: "standby", [STORED_VOLUMES_LABEL]: names.join() };
    return folderOf(await createVolume(this.#engine, name, labels, NOT_PRUNED));
  }
}

/**
 * The folder of a copy store. Only root can enter it: the files keep their owners and modes once
 * they are unpacked.
 */
export function folderOf(volume: EngineVolume): string {
  return join(volume.mountpoint, "store-1");
}

async function describe(folder: string): Promise<Parameters<StoreVolumes["provide"]>[1]> {
  const { volumes = [] } = (await readSummary(join(folder, "manifest"))) ?? {};
  return { names: volumes.map(({ name }) => name), isTemporary: false };
}
