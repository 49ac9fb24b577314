import { type RecordBody, MARK_BODY } from "./items.ts";
import type { KeyRing } from "../keys/key-ring.ts";
import { encodeSegmentHeader, SEGMENT_HEADER_BYTES, type SegmentHeader } from "./format.ts";
import type { SegmentPreallocator } from "./preallocator.ts";
import { type Vfs, type VfsFile, writeFully } from "../vfs/vfs.ts";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { segmentName } from "../names.ts";
import { segmentCipher } from "../keys/segment-cipher.ts";
import { FIRST_PIECE, storedBytes, type WriterEnd, writeRecord } from "./writer.ts";

/** The initial contents of a new segment. */
export interface SegmentPlan {
  readonly sequence: number;
  readonly previousEnd: number;
  /** Whether all earlier segments become void. */
  readonly reset: boolean;
  /** The state at the start of the segment, so that earlier ones can be deleted. */
  readonly start: RecordBody;
  /** Size of the next body, which must fit after the first record. */
  readonly nextBodyBytes: number;
}

/** A segment that is written but has only a temporary name. */
export interface UnpublishedSegment {
  readonly file: VfsFile;
  readonly end: WriterEnd;
}

/** Writes header and first record into a prepared file. Deletes the file on failure. */
export async function createSegment(
  { keys }: { readonly keys: KeyRing | undefined },
  preallocator: SegmentPreallocator,
  plan: SegmentPlan,
): Promise<UnpublishedSegment> {
  const { sequence, reset, previousEnd, start } = plan;
  const header: SegmentHeader = {
    sequence,
    reset,
    previousEnd,
    salt: new Uint8Array(randomBytes(8)),
    key: keys?.next(),
  };
  const cipher = segmentCipher(keys, segmentName(sequence), header);
  const offset = SEGMENT_HEADER_BYTES + storedBytes(start.byteLength, cipher);
  const nextBytes = storedBytes(plan.nextBodyBytes, cipher);
  const markBytes = storedBytes(MARK_BODY.byteLength, cipher);
  const { file, fileBytes } = await preallocator.take(offset + nextBytes + markBytes);
  const front = new Uint8Array(offset);
  front.set(encodeSegmentHeader(header));
  const seal = cipher === undefined ? undefined : { cipher, piece: FIRST_PIECE };
  const place = { salt: header.salt, offset: SEGMENT_HEADER_BYTES, durable: 0, seal };
  writeRecord(front.subarray(SEGMENT_HEADER_BYTES), start, place);
  try {
    await writeFully(file, front, 0);
  } catch (error) {
    await preallocator.discard(file);
    throw error;
  }
  return { file, end: { header, fileBytes, offset, durable: offset, marked: true, cipher } };
}

/** Renames a segment durably. From then on, it is part of the log. */
export async function publishSegment(
  vfs: Vfs,
  directory: string,
  { file, end }: UnpublishedSegment,
): Promise<string> {
  const name = segmentName(end.header.sequence);
  await file.sync();
  await vfs.rename(file.path, join(directory, name));
  await vfs.syncDirectory(directory);
  return name;
}
