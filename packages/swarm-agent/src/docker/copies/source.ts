import { randomUUID } from "node:crypto";
import { readdir, realpath, rm, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type CopyRequest, TaskAccessError } from "@waggle/swarm-state";
import { ignoreMissing, readText, writeFileAtomically } from "../../system/files.ts";
import { listContainers } from "../engine/containers.ts";
import { type EngineVolume, requireVolume } from "../engine/volumes.ts";
import type { DockerDependencies } from "../dependencies.ts";
import { RUNNING } from "../volumes/engine-calls.ts";
import { ownLabelsOf } from "../volumes/staging-volume.ts";
import type { Pause } from "./pause-guard.ts";
import { pauseContainers } from "./pause.ts";
import { translateDiskError } from "./free-space-guard.ts";
import type { SourceContainers, CopySource, SourceVolume } from "./sender.ts";

/**
 * How long a sender retains its index of a copy store after the last copy. Without the index, the
 * next copy is a full one.
 */
const COPY_INDEX_KEPT_MS = 8 * 24 * 60 * 60 * 1000;

/** Name prefix of the sender's working folder, next to the mountpoint of a copied volume. */
const COPY_PREFIX = "waggle-copy-";
/**
 * The file that stores a volume's identity. It is next to the mountpoint, so it is deleted with the
 * volume.
 */
const IDENTITY_FILE = "waggle-identity";

/** Finds the folders and the containers of the volumes to copy. */
export async function openSource(
  deps: DockerDependencies,
  request: CopyRequest,
  waitAt: SourceContainers["waitAt"],
): Promise<{ readonly source: CopySource; readonly containers: SourceContainers }> {
  const volumes: SourceVolume[] = [];
  let workFolder: string | undefined;
  for (const name of request.names.toSorted()) {
    await deps.disks.requireDiskOf(name);
    const volume = await requireLocalVolume(deps, name);
    const { mountpoint } = volume;
    const parent = dirname(mountpoint);
    // The first volume has the work folder for all of them.
    workFolder ??= join(parent, COPY_PREFIX + request.storeId);
    await removeOldWorkFolders(parent, workFolder);
    volumes.push({
      name,
      identity: await provideIdentity(join(parent, IDENTITY_FILE)),
      folder: await realpath(mountpoint),
      labels: ownLabelsOf(volume),
    });
  }
  if (workFolder === undefined) {
    throw new TaskAccessError("invalid-argument", "a copy needs a volume");
  }
  return {
    source: { volumes, workFolder },
    containers: { ...containersOf(deps, request), waitAt },
  };
}

async function requireLocalVolume(
  { engine }: DockerDependencies,
  name: string,
): Promise<EngineVolume> {
  const volume = await requireVolume(engine, name);
  if (volume.isLocal) return volume;
  throw new TaskAccessError("unimplemented", `a driver or a mount has the data of volume ${name}`);
}

/** Deletes the work folders of other stores that have got no copy for a long time. */
async function removeOldWorkFolders(parent: string, ownFolder: string): Promise<void> {
  for (const name of await readdir(parent)) {
    const path = join(parent, name);
    const isOfOtherStore = name.startsWith(COPY_PREFIX) && path !== ownFolder;
    if (isOfOtherStore && (await isOlder(path, COPY_INDEX_KEPT_MS))) {
      await rm(path, { recursive: true, force: true });
    }
  }
}

/** Reads the identity of a volume. The first copy gives it a random one. */
async function provideIdentity(file: string): Promise<string> {
  if ((await readText(file)) === "") {
    await writeFileAtomically(file, randomUUID()).catch((error: unknown) => {
      throw translateDiskError(error);
    });
  }
  return readText(file);
}

function containersOf(
  deps: DockerDependencies,
  { names, maxPauseMs }: CopyRequest,
): Omit<SourceContainers, "waitAt"> {
  let pause: Pause | undefined;
  return {
    list: async () => {
      const all = await listContainers(deps.engine, { volume: names });
      const started = all.filter(({ status }) => status !== "created");
      return new Map(started.map(({ id, status }) => [id, RUNNING.includes(status)]));
    },
    pause: async (ids) => {
      pause = await pauseContainers(deps, ids, maxPauseMs);
    },
    resume: async () => {
      if (pause === undefined) return undefined;
      const wasLate = pause.signal.aborted;
      return { wasLate, ...(await pause.end()) };
    },
  };
}

/** Whether the path exists, and has not changed for this time. */
export async function isOlder(path: string, ageMs: number): Promise<boolean> {
  const stats = await stat(path).catch(ignoreMissing);
  return stats !== undefined && Date.now() - stats.mtimeMs > ageMs;
}
