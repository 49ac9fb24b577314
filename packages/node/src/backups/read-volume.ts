import { NodeError } from "../base/errors.ts";
import { parseUnlockKey } from "../base/identity/autolock.ts";
import { openBackup } from "../membership/backup/backup-file.ts";
import { damaged } from "../membership/backup/frames.ts";
import { type BackupParts, drainParts, readVolumeArchives } from "./parts.ts";
import { stateParts } from "./restore-state.ts";

/** One volume of a backup file. */
export interface VolumeOfBackup {
  /** When the backup began. The volume has all writes from before that time. */
  readonly atMs: number;
  /** The id of the swarm that made the backup. */
  readonly swarmId: string;
  /**
   * The tar archive, to be read once. Its parts can be trusted only when it has ended: if the file
   * was changed or cut anywhere, it throws NodeError `invalid-argument` in place of its last part.
   */
  readonly archive: AsyncIterable<Uint8Array>;
}

/**
 * Reads a backup file up to the volume of this name. A caller that does not read the archive closes
 * the file itself.
 * @param key - The key in its user-facing format.
 * @throws NodeError `wrong-key`; `invalid-argument` if the file is damaged, or lacks the volume.
 */
export async function readVolumeOfBackup(
  file: AsyncIterable<Uint8Array>,
  key: string,
  name: string,
): Promise<VolumeOfBackup> {
  const { header, parts } = await openBackup(file, parseUnlockKey(key));
  const { createdAtMs: atMs, swarmId } = header;
  try {
    const { value: firstPart } = await parts.next();
    if (firstPart === undefined) throw damaged("it is empty");
    if (swarmId === undefined) throw lacksVolume(name, []);
    await drainParts(stateParts(firstPart, parts));
    const otherNames: string[] = [];
    for await (const volume of readVolumeArchives(parts)) {
      if (volume.name === name) {
        return { atMs, swarmId, archive: withholdEndUntilVerified(volume.archive, parts) };
      }
      otherNames.push(volume.name);
    }
    throw lacksVolume(name, otherNames);
  } catch (error) {
    await parts.return();
    throw error;
  }
}

/**
 * Holds the last part of the archive back until the rest of the file is read, because the checksum
 * is at its end.
 */
async function* withholdEndUntilVerified(archive: BackupParts, file: BackupParts): BackupParts {
  try {
    let heldBack: Buffer | undefined;
    for await (const part of archive) {
      if (heldBack !== undefined) yield heldBack;
      heldBack = part;
    }
    await drainParts(file);
    if (heldBack !== undefined) yield heldBack;
  } finally {
    await file.return();
  }
}

function lacksVolume(name: string, savedNames: readonly string[]): NodeError {
  const saved =
    savedNames.length === 0
      ? "It has no volumes. Only `swarm-node backup --all` saves them."
      : `It has these volumes: ${savedNames.toSorted().join(", ")}.`;
  return new NodeError(
    "invalid-argument",
    `the backup has no volume ${name}. Nothing changed. ${saved}`,
  );
}
