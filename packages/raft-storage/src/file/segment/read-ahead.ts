import type { LogPlace, NamedSegment } from "./walk.ts";
import { join } from "node:path";
import { READ_AHEAD_SEGMENTS } from "../../limits.ts";
import { readInto, type Vfs, withFile } from "../vfs/vfs.ts";

/** A segment and its content. */
export interface ReadSegment {
  readonly segment: NamedSegment;
  readonly bytes: Uint8Array;
}

/** Reads segments in order, and reads ahead while the caller processes one. */
export async function* readAhead(
  { vfs, directory }: LogPlace,
  segments: readonly NamedSegment[],
): AsyncGenerator<ReadSegment> {
  // Allocates all buffers at the start, while the heap is small: V8 scans its whole heap for each 64 MiB or so of
  // external memory, and the heap grows with each entry. The memory is used only when a buffer is filled.
  const waiting = segments.map((segment) => ({
    segment,
    room: new Uint8Array(segment.fileBytes),
  }));
  const reading: Promise<ReadSegment>[] = [];
  try {
    while (waiting.length > 0 || reading.length > 0) {
      const free = 1 + READ_AHEAD_SEGMENTS - reading.length;
      for (const { segment, room } of waiting.splice(0, free)) {
        const path = join(directory, segment.name);
        const read = readWhole(vfs, path, room).then((bytes) => ({ segment, bytes }));
        // The error is thrown when this segment is needed.
        read.catch(() => undefined);
        reading.push(read);
      }
      const next = await reading.shift();
      if (next !== undefined) yield next;
    }
  } finally {
    // Closes all files, even if the caller stopped early.
    await Promise.allSettled(reading);
  }
}

/** Reads a file into `room`. Returns a shorter view if the file is shorter. */
export async function readWhole(vfs: Vfs, path: string, room: Uint8Array): Promise<Uint8Array> {
  return withFile(vfs.open(path, "read"), (file) => readInto(file, 0, room));
}
