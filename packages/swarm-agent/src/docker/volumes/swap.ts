import { rename, rmdir, unlink } from "node:fs/promises";
import { dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { type SetAsideOptions, TaskAccessError } from "@waggle/swarm-state";
import { systemCodeOf, textOf } from "../../errors.ts";
import {
  ignoreMissing,
  pathExists,
  readText,
  syncEntries,
  writeFileAtomically,
} from "../../system/files.ts";
import type { EngineClient } from "../engine/client.ts";
import { removeContainer } from "../engine/containers.ts";
import { isEngineUnreachable } from "../engine/errors.ts";
import { createVolume, type EngineVolume, inspectVolume } from "../engine/volumes.ts";
import { listRemovableContainers, removeVolume } from "./engine-calls.ts";
import { setState, type StagingVolume } from "./staging-volume.ts";

/**
 * Replaces the folder of a volume with that of a complete staging volume. It deletes no file.
 * @throws TaskAccessError, EngineError
 */
export async function swap(
  engine: EngineClient,
  stage: StagingVolume,
  replaces: boolean,
): Promise<void> {
  const { name } = stage.target;
  const existing = await inspectVolume(engine, name);
  if (existing !== undefined) {
    if (!replaces) throw new TaskAccessError("failed", `the target has a volume ${name} already`);
    if (await wasBroughtBy(stage.copy.moveId, existing)) {
      throw new TaskAccessError(
        "failed",
        `this move has brought volume ${name} before, and tasks may have written to it since`,
      );
    }
    // These containers have ended or not begun, and belong to the old data.
    for (const id of await listRemovableContainers(engine, name)) await removeContainer(engine, id);
  }
  await setState(stage, "complete", "swapping");
  if (existing !== undefined) await moveOldDataOut(existing, stage);
  await finishSwap(engine, stage);
}

/**
 * Finishes a swap, also after a crash. It fills only a volume that is missing or empty. If the swap
 * had not moved the old data yet, the staging volume is `complete` again, and the error is
 * `unavailable`.
 */
export async function finishSwap(engine: EngineClient, stage: StagingVolume): Promise<void> {
  const { swapping, newData, oldData } = foldersOf(stage);
  try {
    await moveNewDataIn(engine, stage);
  } catch (cause) {
    const hasOld = await pathExists(oldData);
    const hasNew = await pathExists(newData);
    const hasMovedNothing = hasNew && !hasOld;
    if (hasMovedNothing) await cancelSwap(stage);
    const isOldDataInPlace = systemCodeOf(cause) === "ENOTEMPTY" && !hasOld;
    const code = isEngineUnreachable(cause) || isOldDataInPlace ? "unavailable" : "failed";
    const hint = hasOld && hasNew ? `. The old and the new data are in ${swapping}` : "";
    throw new TaskAccessError(code, textOf(cause) + hint, { cause });
  }
}

/**
 * As `VolumeCopies.setAside`. The Engine cannot rename a volume, so its folder goes into a new one.
 */
export async function setAside(
  engine: EngineClient,
  name: string,
  { moveId, as: newName, keepsVolume = false }: SetAsideOptions,
): Promise<void> {
  const existing = await inspectVolume(engine, name);
  if (existing === undefined || (await wasBroughtBy(moveId, existing))) return;
  if (!existing.isLocal) {
    throw new TaskAccessError("failed", `a driver or a mount has the data of volume ${name}`);
  }
  // This throws if a container still needs the volume.
  await listRemovableContainers(engine, name);
  // If a crash has interrupted an earlier call, the folder may be missing or empty. It must not
  // replace the saved data then.
  const isGone = await removeIfEmpty(existing.mountpoint);
  if (!isGone) {
    const { mountpoint } = await createVolume(engine, newName, {});
    await rename(existing.mountpoint, mountpoint);
  }
  // An earlier call may have ended between its rename and this sync.
  const saved = await inspectVolume(engine, newName);
  if (saved !== undefined) await syncParents(saved);
  if (!keepsVolume) await removeVolume(engine, name);
}

/** The folders of a staging volume in the state `swapping`. */
function foldersOf({ mountpoint }: StagingVolume) {
  const swapping = join(mountpoint, "swapping");
  return { swapping, newData: join(swapping, "new"), oldData: join(swapping, "old") };
}

/**
 * Moves the volume's old data into the staging volume. On failure nothing has changed, and the
 * state is `complete` again.
 */
async function moveOldDataOut(volume: EngineVolume, stage: StagingVolume): Promise<void> {
  try {
    await rename(volume.mountpoint, foldersOf(stage).oldData).catch(ignoreMissing);
  } catch (error) {
    await setState(stage, "swapping", "complete");
    throw error;
  }
}

/** @throws the system's error `ENOTEMPTY` if the volume has files. */
async function moveNewDataIn(engine: EngineClient, stage: StagingVolume): Promise<void> {
  const { name, labels } = stage.target;
  const { swapping, newData } = foldersOf(stage);
  // An earlier attempt may have changed the state without syncing it.
  await syncEntries(stage.mountpoint);
  const existing = await inspectVolume(engine, name);
  if (existing !== undefined) {
    await rmdir(existing.mountpoint).catch(ignoreMissing);
    // The Engine cannot change labels, so the volume is created again. That includes the label of
    // a move that wrote the old data, which could otherwise discard the new ones.
    if (!isDeepStrictEqual(Object.fromEntries(existing.labels), labels)) {
      await removeVolume(engine, name);
    }
  }
  const volume = await createVolume(engine, name, labels);
  // The marker comes first, so that the new data are never in the volume without it.
  await writeFileAtomically(arrivalFileOf(volume), stage.copy.moveId);
  await rename(newData, volume.mountpoint);
  await syncParents(volume);
  await syncEntries(swapping);
}

/**
 * Makes a staging volume `complete` again, after a swap that has moved no data. The Engine may be
 * unreachable.
 */
async function cancelSwap(stage: StagingVolume): Promise<void> {
  const target = { mountpoint: join(stage.mountpoint, "../..", stage.target.name, "_data") };
  if (await wasBroughtBy(stage.copy.moveId, target)) await unlink(arrivalFileOf(target));
  await setState(stage, "swapping", "complete");
}

/**
 * Makes the path of a volume's folder durable. The Engine does not sync a volume that it creates.
 */
async function syncParents({ mountpoint }: EngineVolume): Promise<void> {
  await syncEntries(dirname(mountpoint));
  await syncEntries(dirname(dirname(mountpoint)));
}

/** A file beside the mountpoint, with the id of the move that brought the data. */
function arrivalFileOf(volume: Pick<EngineVolume, "mountpoint">): string {
  return join(dirname(volume.mountpoint), "waggle-move");
}

async function wasBroughtBy(
  moveId: string,
  volume: Pick<EngineVolume, "mountpoint">,
): Promise<boolean> {
  return (await readText(arrivalFileOf(volume))) === moveId;
}

/** Resolves to whether the folder is gone now. */
async function removeIfEmpty(folder: string): Promise<boolean> {
  try {
    await rmdir(folder).catch(ignoreMissing);
    return true;
  } catch (error) {
    // ENOTDIR: the mountpoint is a symbolic link.
    if (["ENOTEMPTY", "EEXIST", "ENOTDIR"].includes(systemCodeOf(error) ?? "")) return false;
    throw error;
  }
}
