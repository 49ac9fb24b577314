import type { BigIntStats } from "node:fs";
import type { FileHandle } from "node:fs/promises";

/** Linux flag that opens only the path, without touching a device or pipe. */
export const O_PATH = 0o10000000;

/** A path that leads to the open file, also after its name was changed. */
export function pathOfHandle({ fd }: Pick<FileHandle, "fd">): string {
  return `/proc/${process.pid}/fd/${fd}`;
}

/** What identifies a file on this machine, under all its names. */
export function inodeOf({ dev, ino }: Pick<BigIntStats, "dev" | "ino">): string {
  return `${dev}:${ino}`;
}
