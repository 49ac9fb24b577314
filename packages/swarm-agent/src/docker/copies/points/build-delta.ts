import { join } from "node:path";
import type { Progress } from "@waggle/swarm-state/internal";
import { pathExistsSync } from "../../../system/files.ts";
import {
  blocksIn,
  changedBlocks,
  digestOf,
  HASH_BYTES,
  readBlockHashes,
  storedBlocks,
} from "../blocks.ts";
import type { WriteRecord } from "../file-writer.ts";
import { COPY_BLOCK_BYTES, COPY_REPAIR_BYTES_MAX } from "../limits.ts";
import type { FileRecord, Manifest, CopySummary } from "../manifest.ts";
import type { BlocksRecord } from "../records.ts";
import { type Delta, type EarlierFile, reverseEntryChanges } from "./delta.ts";

/** A copy store's current copy, and the one that is about to replace it. */
export interface CopyReplacement {
  readonly summary: CopySummary;
  readonly earlier: Manifest;
  readonly later: Manifest;
  /** The folder with the data files of `earlier`. */
  readonly folder: string;
  readonly progress: Progress;
}

/** The blocks that the journal of a copy will overwrite or cut off. */
export class OverwrittenBlocks {
  /** By data file, the start and the end of each range of blocks. */
  readonly #ranges = new Map<number, [number, number][]>();
  /** By data file, the smallest size that it gets. */
  readonly #leastSizes = new Map<number, number>();

  add(write: WriteRecord): void {
    if (write.type === "file") {
      const leastSize = this.#leastSizes.get(write.file) ?? Infinity;
      this.#leastSizes.set(write.file, Math.min(write.size, leastSize));
      return;
    }
    const ranges = this.#ranges.getOrInsert(write.file, []);
    ranges.push([write.at / COPY_BLOCK_BYTES, blocksIn(write.at + write.data.length)]);
  }

  /** The number of a data file's blocks that are not cut off, not even in part. */
  uncutBlocksOf({ file, size }: FileRecord): number {
    const leastSize = this.#leastSizes.get(file) ?? size;
    return leastSize >= size ? blocksIn(size) : Math.floor(leastSize / COPY_BLOCK_BYTES);
  }

  /** One byte for each of the first `count` blocks, which is 1 if that gets other data. */
  marksOf(file: number, count: number): Uint8Array {
    const marks = new Uint8Array(count);
    for (const [from, to] of this.#ranges.get(file) ?? []) marks.fill(1, from, to);
    return marks;
  }
}

/**
 * Builds the reverse delta for an incremental copy. Reads only the blocks that the copy overwrites.
 */
export function deltaOfChanges(
  replacement: CopyReplacement,
  overwritten: OverwrittenBlocks,
): Delta {
  const { summary, earlier, later, folder, progress } = replacement;
  const files: EarlierFile[] = [];
  for (const content of earlier.files.values()) {
    const next = later.files.get(content.file);
    if (next === undefined) files.push({ ...content, sharedBlocks: 0 });
    else if (!isSame(content, next)) {
      files.push({
        ...content,
        from: content.file,
        sharedBlocks: overwritten.uncutBlocksOf(content),
      });
    }
  }
  function* blocks(): Generator<BlocksRecord> {
    for (const { file, size, sharedBlocks } of files) {
      const marks = overwritten.marksOf(file, blocksIn(size)).fill(1, sharedBlocks);
      for (const run of storedBlocks(join(folder, String(file)), file, marks)) {
        progress();
        yield run;
      }
    }
  }
  return { summary, files, entries: reverseEntryChanges(earlier, later), blocks: blocks() };
}

/**
 * Builds the reverse delta for a full copy, received into `newFolder`. Its data files are numbered
 * differently, so they are matched by path and compared. This also repairs a damaged store:
 * `onDamage` is called if damage remains.
 */
export function deltaOfWholeCopy(
  replacement: CopyReplacement,
  newFolder: string,
  onDamage: () => void,
): Delta {
  const { summary, earlier, later, folder, progress } = replacement;
  const successors = new Map<number, FileRecord | undefined>();
  for (const [path, { file }] of earlier.entries) {
    if (file !== undefined && successors.get(file) === undefined) {
      successors.set(file, later.files.get(later.entries.get(path)?.file ?? 0));
    }
  }
  const files = Array.from(earlier.files.values(), (content): EarlierFile => {
    const next = successors.get(content.file);
    return { ...content, from: next?.file, sharedBlocks: blocksIn(next?.size ?? 0) };
  });
  function* blocks(): Generator<BlocksRecord> {
    for (const content of earlier.files.values()) {
      const next = successors.get(content.file);
      if (next !== undefined && isSame(content, next)) continue;
      const path = join(folder, String(content.file));
      if (!pathExistsSync(path)) {
        onDamage();
        continue;
      }
      const newHashes = next ? readBlockHashes(join(newFolder, String(next.file)), progress) : "";
      const hashes = repairedHashes(content, readBlockHashes(path, progress), newHashes, progress);
      if (hashes === undefined) onDamage();
      for (const record of changedBlocks(path, {
        file: content.file,
        hashes: hashes ?? newHashes,
      })) {
        progress();
        if (record.type === "blocks") yield record;
      }
    }
  }
  return { summary, files, entries: reverseEntryChanges(earlier, later), blocks: blocks() };
}

/**
 * Returns hashes to compare a stored data file with, such that only real changes differ. A single
 * corrupt block counts as unchanged if the new file contains the block that restores the original
 * digest, which repairs all earlier recovery points. `undefined` for any other corruption.
 */
function repairedHashes(
  { digest }: FileRecord,
  stored: string,
  fresh: string,
  progress: Progress,
): string | undefined {
  if (digestOf(stored) === digest) return fresh;
  const hashAt = (hashes: string, at: number): string => hashes.slice(at, at + HASH_BYTES);
  const withHash = (hashes: string, at: number, source: string): string =>
    hashes.slice(0, at) + hashAt(source, at) + hashes.slice(at + HASH_BYTES);
  let triesLeft = COPY_REPAIR_BYTES_MAX / stored.length;
  for (let at = 0; at < Math.min(stored.length, fresh.length) && triesLeft > 0; at += HASH_BYTES) {
    if (hashAt(stored, at) === hashAt(fresh, at)) continue;
    if (digestOf(withHash(stored, at, fresh)) === digest) return withHash(fresh, at, stored);
    triesLeft--;
    progress();
  }
  return undefined;
}

function isSame(a: FileRecord, b: FileRecord): boolean {
  return a.size === b.size && a.digest === b.digest;
}
