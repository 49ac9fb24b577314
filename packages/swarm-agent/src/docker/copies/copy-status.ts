import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { ignoreMissing, writeFileAtomically } from "../../system/files.ts";

/**
 * Marks the copy `id` as damaged or unpacked, so that it is not used as the base of an incremental
 * copy.
 */
export interface CopyStatus {
  readonly id: string;
  readonly damage?: string | undefined;
  /** The moves that have unpacked it. Their volumes share its files. */
  readonly moveIds?: readonly string[] | undefined;
}

/** Reads the status of the copy `id`. A status written for another copy is ignored. */
export async function readCopyStatus(
  storeFolder: string,
  id: string,
): Promise<CopyStatus | undefined> {
  const text = await readFile(join(storeFolder, "note"), "utf8").catch(ignoreMissing);
  if (text === undefined) return undefined;
  const status = JSON.parse(text) as CopyStatus;
  return status.id === id ? status : undefined;
}

export function writeCopyStatus(storeFolder: string, status: CopyStatus): Promise<void> {
  return writeFileAtomically(join(storeFolder, "note"), JSON.stringify(status));
}
