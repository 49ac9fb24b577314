import { closeSync, constants, ftruncateSync, openSync, writeSync } from "node:fs";
import type { Change } from "./records.ts";

/** A record that changes a content. */
export type Write = Extract<Change, { type: "blocks" | "file" }>;

/** Writes to a content in a folder, where each has its number as its name. Repeating all writes gives the same result. */
export function writeInto(folder: string, change: Write): void {
  // The number comes from another node.
  const fd = openSync(
    `${folder}/${change.file.toFixed()}`,
    constants.O_WRONLY | constants.O_CREAT,
    0o600,
  );
  try {
    if (change.type === "file") ftruncateSync(fd, change.size);
    else
      for (let done = 0; done < change.data.length;)
        done += writeSync(fd, change.data, done, undefined, change.at + done);
  } finally {
    closeSync(fd);
  }
}
