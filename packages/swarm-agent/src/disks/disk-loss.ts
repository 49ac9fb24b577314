import { isWithin } from "../system/mount-table.ts";
import type { DiskRecord, DiskRecords } from "./disk-records.ts";
import type { PathStatus } from "./locate.ts";

/** Describes how a previously used disk was lost. */
export interface DiskLoss {
  readonly mountPoint: string;
  readonly state: "is not mounted" | "was replaced by an empty one";
}

/**
 * Detects a lost disk by comparing a location with its record. An emptied folder is not a loss, and
 * neither is a copy of the disk.
 */
export function lossOf(
  before: DiskRecord,
  now: PathStatus,
  { mayBeEmpty }: { readonly mayBeEmpty?: boolean | undefined },
): DiskLoss | undefined {
  const { mountPoint } = before;
  if (now.realPath !== before.realPath) {
    // Somebody has changed a link. It may lead to an empty folder on purpose, if the old disk is
    // there.
    const isRedirected = now.content === "files" || now.mountPoints.includes(mountPoint);
    return isRedirected ? undefined : { mountPoint, state: "is not mounted" };
  }
  if (isUnmounted(before, now)) return { mountPoint, state: "is not mounted" };
  const isOtherDisk =
    before.identity !== undefined && now.identity !== undefined && now.identity !== before.identity;
  const hasLostFiles = before.hadFiles && (now.content === "empty" || now.content === "missing");
  if (!isOtherDisk || !hasLostFiles || mayBeEmpty === true) return undefined;
  return { mountPoint, state: "was replaced by an empty one" };
}

/**
 * Detects a new location below the mount point of a missing disk, which would hide its files when
 * remounted.
 */
export function lossAbove(now: PathStatus, records: DiskRecords): DiskLoss | undefined {
  const missing = [...records.values()].find(
    (record) =>
      isWithin(now.realPath, record.mountPoint) && !isWithin(now.mountPoint, record.mountPoint),
  );
  return missing && { mountPoint: missing.mountPoint, state: "is not mounted" };
}

function isUnmounted(before: DiskRecord, now: PathStatus): boolean {
  // A bind mount of a folder on the missing disk still exists, and shows the root disk.
  const hasFallenToRootDisk = now.isOnRootDisk && !before.isOnRootDisk;
  return hasFallenToRootDisk || !isWithin(now.mountPoint, before.mountPoint);
}
