import { type CopySpace, TaskAccessError } from "@waggle/swarm-state";
import { lacksSpace, systemCodeOf, textOf } from "../../errors.ts";
import { type FileSystemStats, readDiskSpace } from "../../system/disk-space.ts";
import { COPY_RESERVE_BYTES } from "./limits.ts";

/**
 * A node checks the free space, and syncs a copy store, after this many bytes. So it never delays
 * other writers for long.
 */
const COPY_SYNC_BYTES = 32 * 1024 * 1024;

/** A free inode counts as one block of a usual file system. */
const BYTES_PER_INODE = 4_096;

/** Options of {@link createFreeSpaceGuard}. */
export interface FreeSpaceGuardOptions {
  readonly isTemporary: boolean;
  /** Runs whenever the free space is checked. */
  readonly afterStep?: () => void;
  /** Tries to free this many bytes. Resolves to false if nothing more can be freed. */
  readonly reclaimSpace?: (bytes: number) => Promise<boolean>;
}

/**
 * Creates a guard that stops a copy from filling the disk that it shares with other volumes and the
 * Raft log. Call the guard before each write.
 */
export function createFreeSpaceGuard(
  folder: string,
  { isTemporary, afterStep, reclaimSpace }: FreeSpaceGuardOptions,
): (bytes: number) => Promise<void> {
  let bytesUntilCheck = 0;
  return async (bytes) => {
    bytesUntilCheck -= bytes;
    while (bytesUntilCheck < 0) {
      afterStep?.();
      const disk = await readDiskSpace(folder);
      const reserve = reserveOf(disk, isTemporary);
      bytesUntilCheck = Math.min(COPY_SYNC_BYTES, usableBytesOf(disk, reserve) - bytes);
      if (bytesUntilCheck < 0 && (await reclaimSpace?.(-bytesUntilCheck)) !== true) {
        throw new TaskAccessError(
          "failed",
          `its disk is full: a copy leaves ${Math.round(reserve / 1e6)} MB and 5 % of the inodes free`,
          { reason: "disk-full" },
        );
      }
    }
  };
}

/**
 * Measures how large a copy the guard would allow. It counts no inodes, because the size of a copy
 * says nothing about the number of its files.
 */
export async function readCopySpace(
  folder: string,
  { isTemporary }: Pick<FreeSpaceGuardOptions, "isTemporary">,
): Promise<CopySpace | undefined> {
  const disk = await readDiskSpace(folder);
  if (!Number.isFinite(disk.freeBytes)) return undefined;
  const freeBytes = Math.max(0, Math.floor(disk.freeBytes - reserveOf(disk, isTemporary)));
  return { freeBytes, usedBytes: disk.totalBytes - disk.freeBytes };
}

/** Whether the error is that of {@link createFreeSpaceGuard}, or of a write to a full disk. */
export function isDiskFull(error: unknown): boolean {
  return error instanceof TaskAccessError ? error.reason === "disk-full" : lacksSpace(error);
}

/** For `.catch`. Throws all other errors again. */
export function ignoreDiskFull(error: unknown): void {
  if (!isDiskFull(error)) throw error;
}

/** The bytes that a copy must leave free. */
function reserveOf({ totalBytes }: FileSystemStats, isTemporary: boolean): number {
  const fifthOfDisk = totalBytes / 5;
  const ofStandby = Math.min(COPY_RESERVE_BYTES, fifthOfDisk);
  return isTemporary ? ofStandby / 10 : ofStandby;
}

/** The bytes that a copy may still write. Inodes limit that too. */
function usableBytesOf(
  { freeBytes, totalInodes, freeInodes }: FileSystemStats,
  reserve: number,
): number {
  const usableInodes = freeInodes - totalInodes / 20;
  return Math.min(freeBytes - reserve, usableInodes * BYTES_PER_INODE);
}

/**
 * Translates a sender's disk-full error to the code that makes a move fall back to tar, which needs
 * no disk space on the sender.
 */
export function translateDiskError(error: unknown): unknown {
  const reason = lacksSpace(error) ? "disk-full" : undefined;
  const isReadOnly = systemCodeOf(error) === "EROFS";
  if (reason === undefined && !isReadOnly) return error;
  return new TaskAccessError(
    "unimplemented",
    `the volume's disk has insufficient space for the list of changes: ${textOf(error)}`,
    { reason },
  );
}
