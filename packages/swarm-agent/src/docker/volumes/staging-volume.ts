import { readdir, rename } from "node:fs/promises";
import { join } from "node:path";
import type { Labels, MoveAttempt } from "@waggle/swarm-state";
import { ignoreMissing, syncEntries } from "../../system/files.ts";
import type { EngineVolume } from "../engine/volumes.ts";
import { moveAttemptOf } from "./engine-calls.ts";
import { COPY_LABEL } from "./required-volumes.ts";

/** Marks a staging volume. Its value is the name of the volume that the data are for. */
export const STAGE_LABEL = "waggle.volume-stage";

const STATES = ["incoming", "complete", "swapping"] as const;

/**
 * A staging volume, which holds the new data of another one. It has one folder, whose name is its
 * state, so a rename changes the state. That folder has the new data in `new`. A swap moves the
 * target volume's data into `old`, and `new` into the target volume.
 */
export interface StagingVolume {
  readonly name: string;
  readonly copy: MoveAttempt;
  readonly mountpoint: string;
  readonly state: (typeof STATES)[number];
  /** Whether the new data are still here. */
  readonly hasNew: boolean;
  readonly target: { readonly name: string; readonly labels: Labels };
}

/** Reads the state of a staging volume. `undefined` for any other volume. */
export async function readStagingVolume(volume: EngineVolume): Promise<StagingVolume | undefined> {
  const targetName = volume.labels.get(STAGE_LABEL) ?? "";
  const copy = moveAttemptOf(volume);
  if (targetName === "" || copy === undefined) return undefined;
  const { name, mountpoint } = volume;
  const folders = await namesIn(mountpoint);
  const state = STATES.find((each) => folders.includes(each)) ?? "incoming";
  const hasNew = (await namesIn(join(mountpoint, state))).includes("new");
  const target = { name: targetName, labels: ownLabelsOf(volume) };
  return { name, copy, mountpoint, state, hasNew, target };
}

/** Changes the state of a staging volume. When this resolves, the change survives a crash. */
export async function setState(
  { mountpoint }: Pick<StagingVolume, "mountpoint">,
  from: StagingVolume["state"],
  to: StagingVolume["state"],
): Promise<void> {
  await rename(join(mountpoint, from), join(mountpoint, to));
  await syncEntries(mountpoint);
}

/** Whether a swap has begun, but the new data are not in their volume yet. */
export function isHalfSwapped({ state, hasNew }: StagingVolume): boolean {
  return state === "swapping" && hasNew;
}

/** The volume's labels, without the bookkeeping labels `COPY_LABEL` and `STAGE_LABEL`. */
export function ownLabelsOf(volume: EngineVolume): Labels {
  const labels = [...volume.labels];
  return Object.fromEntries(labels.filter(([key]) => key !== COPY_LABEL && key !== STAGE_LABEL));
}

/** Where the volume has its files, below its mountpoint. */
export function contentPathOf(volume: EngineVolume): string {
  return volume.labels.has(STAGE_LABEL) ? "complete/new/." : ".";
}

async function namesIn(folder: string): Promise<string[]> {
  return (await readdir(folder).catch(ignoreMissing)) ?? [];
}
