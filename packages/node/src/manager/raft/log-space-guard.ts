import { ControlError } from "@waggle/swarm-manager";
import type { Disk } from "../../base/platform.ts";
import { LOG_SEGMENT_BYTES } from "../limits.ts";

/** Tracks whether the Raft log has enough disk space. */
export interface LogSpaceGuard {
  /**
   * Reports that the log could not allocate its next segment. Further writes use the rest of the
   * current one.
   */
  reportFull(): void;
  /**
   * Checks the disk space before a non-essential change. A refused change is thus never applied
   * later, and the rest of the segment is left for essential ones.
   * @throws ControlError `unavailable` while the disk is full.
   */
  check(): Promise<void>;
}

export function createLogSpaceGuard(
  disk: Pick<Disk, "freeBytes">,
  directory: string,
): LogSpaceGuard {
  let isFull = false;
  return {
    reportFull: () => {
      isFull = true;
    },
    check: async () => {
      if (!isFull) return;
      const free = await disk.freeBytes(directory);
      isFull = free < LOG_SEGMENT_BYTES;
      if (!isFull) return;
      throw new ControlError(
        "unavailable",
        `the disk of the leading manager is full: ${directory} needs ${inMegabytes(LOG_SEGMENT_BYTES)} and has ${inMegabytes(free)}.` +
          " Nothing was changed. Free some space and try again.",
      );
    },
  };
}

function inMegabytes(bytes: number): string {
  return `${Math.floor(bytes / 1e6)} MB`;
}
