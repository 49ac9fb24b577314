import { closeSync, constants, ftruncateSync, openSync, writeSync } from "node:fs";
import type { CopyRecord } from "./records.ts";

/** A record that changes a data file. */
export type WriteRecord = Extract<CopyRecord, { type: "blocks" | "file" }>;

/**
 * Applies a write to a data file in `folder`, where files are named by number. Replaying all writes
 * is idempotent.
 */
export function writeInto(folder: string, change: WriteRecord): void {
  // The file number comes from another node. `toFixed` throws for a string, which prevents path
  // traversal.
  const fd = openSync(
    `${folder}/${change.file.toFixed()}`,
    constants.O_WRONLY | constants.O_CREAT,
    0o600,
  );
  try {
    if (change.type === "file") ftruncateSync(fd, change.size);
    else {
      for (let done = 0; done < change.data.length;) {
        done += writeSync(fd, change.data, done, undefined, change.at + done);
      }
    }
  } finally {
    closeSync(fd);
  }
}
