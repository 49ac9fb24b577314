// The file format of a reverse delta, which rebuilds a recovery point from the next newer copy.
import { createHash } from "node:crypto";
import type { FileRecord, Manifest, CopySummary } from "../manifest.ts";
import {
  type BlocksRecord,
  type CompressedPart,
  type CopyRecord,
  compressRecords,
  decompressRecords,
  readRecords,
  writeRecords,
} from "../records.ts";

/**
 * Brotli quality for recovery points. They stay on disk, so they are compressed harder than network
 * transfers.
 */
const COPY_POINT_QUALITY = 4;

/**
 * A data file that differs from the newer copy. Files are treated as padded with zeros. Each block
 * comes from the first source that provides it: the delta; the newer data file `from`, for the
 * first `sharedBlocks` blocks; or zeros.
 */
export interface EarlierFile extends FileRecord {
  readonly from?: number | undefined;
  readonly sharedBlocks: number;
}

type EntryRecord = Extract<CopyRecord, { type: "entry" }>;
type DeltaRecord = EarlierFile | EntryRecord | BlocksRecord | { readonly type: "end" };

/** A delta without its blocks. */
export interface DeltaMetadata {
  readonly files: readonly EarlierFile[];
  readonly entries: readonly EntryRecord[];
}

export interface Delta extends DeltaMetadata {
  /** The summary of the older copy. */
  readonly summary: CopySummary;
  readonly blocks: Iterable<BlocksRecord> | AsyncIterable<BlocksRecord>;
}

/** Compressed records, and their checksum. */
interface Frame {
  readonly data?: Buffer | undefined;
  readonly sum?: string | undefined;
}

/**
 * Writes a delta file: the summary, frames with the metadata and blocks, and an empty final record.
 * Does not sync it.
 */
export async function writeDelta(
  path: string,
  { summary, files, entries, blocks }: Delta,
  reserveSpace: (bytes: number) => Promise<void>,
): Promise<void> {
  async function* records(): AsyncGenerator<DeltaRecord> {
    yield* files;
    yield* entries;
    yield* blocks;
    yield { type: "end" };
  }
  async function* frames(): AsyncGenerator<object> {
    yield summary;
    for await (const data of compressRecords(records(), COPY_POINT_QUALITY)) {
      yield { data, sum: checksumOf(data) };
    }
    yield {};
  }
  await writeRecords(path, frames(), reserveSpace);
}

/** @throws Error if the file is damaged, as the other readers do. */
export async function readDeltaMetadata(path: string): Promise<DeltaMetadata> {
  const files: EarlierFile[] = [];
  const entries: EntryRecord[] = [];
  for await (const record of decompressRecords<DeltaRecord>(checkedFrames(path))) {
    if (record.type === "file") files.push(record);
    else if (record.type === "entry") entries.push(record);
    else break;
  }
  return { files, entries };
}

export async function* readBlocks(path: string): AsyncGenerator<BlocksRecord> {
  for await (const record of decompressRecords<DeltaRecord>(checkedFrames(path))) {
    if (record.type === "blocks") yield record;
  }
}

/** The compressed parts of the file. */
export async function* checkedFrames(path: string): AsyncGenerator<CompressedPart> {
  const frames = readRecords<Frame>(path);
  // The summary comes first.
  await frames.next();
  for await (const { data, sum } of frames) {
    if (data === undefined) return;
    if (checksumOf(data) !== sum) break;
    yield { data };
  }
  throw new Error("the file of a point in time was changed");
}

/** The records that turn the entries of `later` into those of `earlier`. */
export function reverseEntryChanges(earlier: Manifest, later: Manifest): EntryRecord[] {
  const records: EntryRecord[] = [];
  for (const [path, entry] of earlier.entries) {
    const other = later.entries.get(path);
    const isSame = entry === other || JSON.stringify(entry) === JSON.stringify(other);
    if (!isSame) records.push({ type: "entry", path, entry });
  }
  for (const path of later.entries.keys()) {
    if (!earlier.entries.has(path)) records.push({ type: "entry", path });
  }
  return records;
}

function checksumOf(data: Uint8Array): string {
  return createHash("sha256").update(data).digest().toString("base64", 0, 9);
}
