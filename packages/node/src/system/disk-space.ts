import { setTimeout as sleep } from "node:timers/promises";
import { readDiskSpace } from "@waggle/swarm-agent/internal";
import type { MachineLoad } from "../base/platform.ts";

type Space = MachineLoad["Disk"];

/**
 * Returns a function that measures the file systems of folders, and resolves to the one with the
 * least free space. A disk that takes longer than `waitMs` gives no result. Only one measurement
 * runs at a time, because each blocks a thread that the Raft log needs.
 */
export function createSpaceMeter(waitMs: number): (folders: readonly string[]) => Promise<Space> {
  let reading: Promise<Space> | undefined;
  return (folders) => {
    reading ??= leastSpace(folders).finally(() => (reading = undefined));
    return Promise.race([reading, sleep(waitMs, undefined, { ref: false })]);
  };
}

async function leastSpace(folders: readonly string[]): Promise<Space> {
  let least: Space;
  for (const folder of folders) {
    // These measurements are only displayed. The disk meter reports a failing disk as a problem.
    const disk = await readDiskSpace(folder).catch(() => undefined);
    // A size of 0 means that the file system has no limit.
    if (disk === undefined || disk.totalBytes === 0) continue;
    const space = { FreeBytes: disk.freeBytes, TotalBytes: disk.totalBytes };
    if (least === undefined || space.FreeBytes < least.FreeBytes) least = space;
  }
  return least;
}
