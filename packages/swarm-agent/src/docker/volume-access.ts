import type { VolumeAccess } from "@waggle/swarm-state";
import { EngineCopies } from "./copies/engine-copies.ts";
import type { DockerDependencies } from "./dependencies.ts";
import { EngineVolumes } from "./volumes/engine-volumes.ts";
import { FolderVolumes } from "./volumes/folder-volumes.ts";
import { VolumeLocks } from "./volumes/locks.ts";

export interface Volumes {
  /** Gives one caller access to the volumes. Aborting `signal` ends all of its calls. */
  open(signal: AbortSignal): VolumeAccess;
  close(): void;
}

/**
 * Connects the three ways to copy a volume: through the Engine, with GNU tar, and by changed
 * blocks.
 */
export function createVolumeAccess(deps: DockerDependencies, nodeId: string): Volumes {
  const locks = new VolumeLocks();
  const folders = new FolderVolumes(deps, nodeId, locks);
  const volumes = new EngineVolumes(deps, nodeId, locks, folders);
  const copies = new EngineCopies(deps, folders);
  const open: Volumes["open"] = (signal) => {
    const throughEngine = volumes.access(signal);
    return {
      ...throughEngine,
      files: folders.files(signal),
      copies: copies.access(signal),
      points: copies.points(signal),
      inspect: async (name) => {
        await deps.disks.requireDiskOf(name);
        // Each move, import and export begins here, so this is the time to clean up after a crash.
        await folders.recoverStagingVolumes();
        void copies.removeForgotten();
        return throughEngine.inspect(name);
      },
    };
  };
  return { open, close: () => copies.close() };
}
