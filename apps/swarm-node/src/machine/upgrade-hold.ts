// The record of a held update on a machine. It exists only while the newer release has never run
// without `--hold-upgrade`: it is written before the first start, and removed before the hold ends.
import { existsSync } from "node:fs";
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { writeFileAtomically } from "@waggle/client/internal";
import { HOLD_FILE, type HoldChange, parseHold } from "@waggle/machines";
import { systemDisk } from "@waggle/node/internal";

interface HoldState {
  /** Whether the node must hold the upgrade. Absent if `machine update` does not decide that. */
  readonly isHeld?: boolean;
  /** The release to keep for a rollback. */
  readonly heldRelease?: string | undefined;
}

/** Updates the record before the node starts. A rollback keeps it, so that it can be repeated. */
export async function prepareHold(
  folder: string,
  change: HoldChange | undefined,
): Promise<HoldState> {
  const file = join(folder, HOLD_FILE);
  if (change?.type === "hold") {
    await writeFileAtomically(file, (path) => writeFile(path, JSON.stringify(change.hold)));
    await systemDisk.sync(folder);
  } else if (change !== undefined) {
    if (change.type === "finalize") await removeHold(folder);
    return { isHeld: false };
  }
  if (!existsSync(file)) return {};
  return { isHeld: true, heldRelease: parseHold(await readFile(file, "utf8"))?.release };
}

/** Removes the record durably. */
export async function removeHold(folder: string): Promise<void> {
  await rm(join(folder, HOLD_FILE), { force: true });
  await systemDisk.sync(folder);
}
