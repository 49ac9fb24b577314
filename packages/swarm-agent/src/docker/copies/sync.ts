import { closeSync, constants, openSync } from "node:fs";
import { systemCall } from "../../system/libc.ts";

/**
 * Writes the file system of a folder to its disk, and blocks the thread meanwhile. Starting the
 * program `sync` would cost more than a copy without changes.
 */
export function flushFileSystem(folder: string): void {
  const fd = openSync(folder, constants.O_DIRECTORY);
  try {
    systemCall("syncfs", fd);
  } finally {
    closeSync(fd);
  }
}
