import { lstat, rename, rmdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { type SetAsideOptions, TaskAccessError } from "@waggle/swarm-state";
import { systemCodeOf, textOf } from "../../errors.ts";
import { ignoreMissing, readText, syncEntries } from "../../system/files.ts";
import type { EngineClient } from "../engine/client.ts";
import { removeContainer } from "../engine/containers.ts";
import { isEngineAway } from "../engine/errors.ts";
import { createVolume, inspectVolume, isLocalVolume, mountpointOf } from "../engine/volumes.ts";
import { removableUsers, removeVolume } from "./engine-calls.ts";
import { ownLabelsOf, setState, type Stage } from "./stage.ts";

/** Replaces the folder of a volume with that of a complete stage. It deletes no file. @throws TaskAccessError, EngineError */
export async function swap(engine: EngineClient, stage: Stage, replaces: boolean): Promise<void> {
  const { name } = stage.target;
  const existing = await inspectVolume(engine, name);
  if (existing !== undefined) {
    if (!replaces) throw new TaskAccessError("failed", `the target has a volume ${name} already`);
    if (await wasBroughtBy(stage.copy.moveId, existing))
      throw new TaskAccessError(
        "failed",
        `this move has brought volume ${name} before, and tasks may have written to it since`,
      );
    // These containers have ended or not begun, and belong to the old data.
    for (const id of await removableUsers(engine, name)) await removeContainer(engine, id);
  }
  await setState(stage, "complete", "swapping");
  if (existing !== undefined) await moveOldDataOut(existing, stage);
  await finishSwap(engine, stage);
}

/**
 * Finishes a swap, also after a crash. It fills only a volume that is missing or empty. If the swap had not moved the old
 * data yet, the stage is `complete` again, and the error is `unavailable`.
 */
export async function finishSwap(engine: EngineClient, stage: Stage): Promise<void> {
  const { swapping, newData, oldData } = foldersOf(stage);
  try {
    await moveNewDataIn(engine, stage);
  } catch (cause) {
    const hasOld = await exists(oldData);
    const hasNew = await exists(newData);
    const hasMovedNothing = hasNew && !hasOld;
    if (hasMovedNothing) await setState(stage, "swapping", "complete");
    const isOldDataInPlace = systemCodeOf(cause) === "ENOTEMPTY" && !hasOld;
    const code = isEngineAway(cause) || isOldDataInPlace ? "unavailable" : "failed";
    const hint = hasOld && hasNew ? `. The old and the new data are in ${swapping}` : "";
    throw new TaskAccessError(code, textOf(cause) + hint, { cause });
  }
}

/** As `VolumeCopies.setAside`. The Engine cannot rename a volume, so its folder goes into a new one. */
export async function setAside(
  engine: EngineClient,
  name: string,
  { moveId, as: newName, keepsVolume = false }: SetAsideOptions,
): Promise<void> {
  const existing = await inspectVolume(engine, name);
  if (existing === undefined || (await wasBroughtBy(moveId, existing))) return;
  if (!isLocalVolume(existing))
    throw new TaskAccessError("failed", `a driver or a mount has the data of volume ${name}`);
  // This throws if a container still needs the volume.
  await removableUsers(engine, name);
  // If a crash has interrupted an earlier call, the folder may be missing or empty. It must not replace the saved data then.
  const isGone = await removeIfEmpty(mountpointOf(existing));
  if (!isGone) {
    const newFolder = mountpointOf(await createVolume(engine, newName, {}));
    await rename(mountpointOf(existing), newFolder);
    await syncEntries(dirname(newFolder));
  }
  if (!keepsVolume) await removeVolume(engine, name);
}

/** The folders of a stage in the state `swapping`. */
function foldersOf({ mountpoint }: Stage) {
  const swapping = join(mountpoint, "swapping");
  return { swapping, newData: join(swapping, "new"), oldData: join(swapping, "old") };
}

/** If this fails, nothing has changed, and the stage is `complete` again. */
async function moveOldDataOut(volume: unknown, stage: Stage): Promise<void> {
  try {
    await rename(mountpointOf(volume), foldersOf(stage).oldData).catch(ignoreMissing);
  } catch (error) {
    await setState(stage, "swapping", "complete");
    throw error;
  }
}

/** @throws the system's error `ENOTEMPTY` if the volume has files. */
async function moveNewDataIn(engine: EngineClient, stage: Stage): Promise<void> {
  const { name, labels } = stage.target;
  const { swapping, newData } = foldersOf(stage);
  const existing = await inspectVolume(engine, name);
  if (existing !== undefined) {
    await rmdir(mountpointOf(existing)).catch(ignoreMissing);
    // The Engine cannot change labels, so the volume is created again.
    if (!isDeepStrictEqual(ownLabelsOf(existing), labels)) await removeVolume(engine, name);
  }
  const volume = await createVolume(engine, name, labels);
  await rename(newData, mountpointOf(volume));
  await writeFile(arrivalFileOf(volume), stage.copy.moveId).catch(() => undefined);
  const folderOfVolume = dirname(mountpointOf(volume));
  const folderOfAllVolumes = dirname(folderOfVolume);
  await Promise.all([folderOfVolume, folderOfAllVolumes, swapping].map(syncEntries));
}

/** A file beside the mountpoint, with the id of the move that brought the data. */
function arrivalFileOf(volume: unknown): string {
  return join(dirname(mountpointOf(volume)), "waggle-move");
}

async function wasBroughtBy(moveId: string, volume: unknown): Promise<boolean> {
  return (await readText(arrivalFileOf(volume))) === moveId;
}

/** A mountpoint may be a symbolic link, which leads nowhere after it was moved. So this follows no link. */
async function exists(path: string): Promise<boolean> {
  const stats = await lstat(path).catch(() => undefined);
  return stats !== undefined;
}

/** Resolves to whether the folder is gone now. */
async function removeIfEmpty(folder: string): Promise<boolean> {
  try {
    await rmdir(folder).catch(ignoreMissing);
    return true;
  } catch {
    return false;
  }
}
