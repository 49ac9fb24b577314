import { ControlError } from "@waggle/swarm-manager";
import type { Disk } from "../../base/platform.ts";
import { LOG_SEGMENT_BYTES } from "../limits.ts";

/** Whether the disk has room for the Raft log. */
export interface LogRoom {
  /** The log has found no room for its next segment. What it writes now goes into the rest of the current one. */
  reportFull(): void;
  /**
   * Call it before a change that can wait. So a change that is refused does not happen later, and the rest of the log
   * remains for what the swarm needs to continue.
   * @throws ControlError `unavailable` while there is no room.
   */
  check(): Promise<void>;
}

export function createLogRoom(disk: Pick<Disk, "freeBytes">, directory: string): LogRoom {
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
