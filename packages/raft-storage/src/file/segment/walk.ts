import { join } from "node:path";
import { corrupt } from "../../errors.ts";
import { READ_AHEAD_SEGMENTS, SEGMENT_BYTES_MAX } from "../../limits.ts";
import type { FileCipher } from "../keys/cipher.ts";
import type { KeyRing } from "../keys/key-ring.ts";
import { segmentCipher } from "../keys/segment-cipher.ts";
import { readFully, readInto, type Vfs, withFile } from "../vfs/vfs.ts";
import {
  additionalDataOf,
  decodeSegmentHeader,
  findCorruptionProof,
  recordAt,
  type RecordView,
  SEGMENT_HEADER_BYTES,
  type SegmentHeader,
} from "./format.ts";
import { type Item, readItems } from "./items.ts";

/** A segment and its content. */
interface ReadSegment {
  readonly segment: NamedSegment;
  readonly bytes: Uint8Array;
}

/** Reads segments in order, and reads ahead while the caller processes one. */
async function* readAhead(
  { vfs, directory }: LogLocation,
  segments: readonly NamedSegment[],
): AsyncGenerator<ReadSegment> {
  // Allocates all buffers at the start, while the heap is small: V8 scans its whole heap for each
  // 64 MiB or so of external memory, and the heap grows with each entry. The memory is used only
  // when a buffer is filled.
  const waiting = segments.map((segment) => ({
    segment,
    readBuffer: new Uint8Array(segment.fileBytes),
  }));
  const reading: Promise<ReadSegment>[] = [];
  try {
    while (waiting.length > 0 || reading.length > 0) {
      const free = 1 + READ_AHEAD_SEGMENTS - reading.length;
      for (const { segment, readBuffer } of waiting.splice(0, free)) {
        const path = join(directory, segment.name);
        const read = readWhole(vfs, path, readBuffer).then((bytes) => ({ segment, bytes }));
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

/** Reads a file into the given buffer. Returns a shorter view if the file is shorter. */
async function readWhole(vfs: Vfs, path: string, readBuffer: Uint8Array): Promise<Uint8Array> {
  return withFile(vfs.open(path, "read"), async (file) => {
    const bytes = await readInto(file, 0, readBuffer);
    // A read that ends early would be mistaken for the end of the log.
    if (bytes.length === readBuffer.length || bytes.length >= (await file.size())) return bytes;
    throw new RangeError(`read of the vfs returned 0 before the end of ${path}`);
  });
}

/** Location of a log. */
export interface LogLocation {
  readonly vfs: Vfs;
  readonly directory: string;
  /** Undefined if no key is available. */
  readonly keys?: KeyRing | undefined;
}

/** A segment file and its header. */
export interface NamedSegment {
  readonly name: string;
  readonly fileBytes: number;
  readonly header: SegmentHeader;
}

/** A record and its position. */
export interface WalkedRecord {
  readonly segment: NamedSegment;
  readonly offset: number;
  readonly record: RecordView;
  readonly items: readonly Item[];
}

/** The end of the log, where the next record goes. */
export interface LogEnd {
  readonly header: SegmentHeader;
  readonly fileBytes: number;
  readonly offset: number;
  /** Everything before this offset was synced, according to the last record. */
  readonly durable: number;
  /** Whether data other than zeros follows. */
  readonly torn: boolean;
  /** Whether the last record is only a mark. */
  readonly marked: boolean;
}

interface WalkedSegment extends LogEnd {
  /** Offset of a record that proves that the data after the end is damaged. */
  readonly proof: number | undefined;
}

/** Reads the headers of segments, sorted by name. @throws RaftStoreError `corrupt`. */
export async function readHeaders(
  { vfs, directory }: LogLocation,
  names: readonly { readonly name: string; readonly sequence: number }[],
): Promise<readonly NamedSegment[]> {
  const found: NamedSegment[] = [];
  for (const { name, sequence } of names) {
    const path = join(directory, name);
    const { front, fileBytes } = await readFront(vfs, path);
    const header = decodeSegmentHeader(front);
    if (typeof header === "string") throw corrupt(path, 0, header);
    if (header.sequence !== sequence) {
      throw corrupt(path, 16, `the header belongs to segment ${header.sequence}`);
    }
    found.push({ name, fileBytes, header });
  }
  return found;
}

/**
 * Reads all records in order and finds the end of the log. Throws if `visit` rejects a record, and
 * if data is damaged.
 *
 * An invalid record is an incomplete write, and so the end of the log, unless something proves that
 * it had been synced: a following segment, which is created only after everything before it is
 * synced, or a later record, because each record states how far the log was synced. Zeros, a wrong
 * checksum or the end of the file prove nothing: disks write sectors in any order, and damage can
 * look like anything.
 * @throws RaftStoreError `corrupt`.
 */
export async function walkLog(
  location: LogLocation,
  segments: readonly NamedSegment[],
  visit: (walked: WalkedRecord) => string | undefined,
): Promise<LogEnd | undefined> {
  const { directory } = location;
  let end: WalkedSegment | undefined;
  let previous: NamedSegment | undefined;
  for await (const { segment, bytes } of readAhead(location, segments)) {
    const path = join(directory, segment.name);
    if (previous !== undefined && end !== undefined) {
      checkSuccession(join(directory, previous.name), end, segment.header);
    }
    if (previous?.header.key !== undefined && segment.header.key === undefined) {
      throw corrupt(path, 8, "an unencrypted segment follows an encrypted one");
    }
    previous = segment;
    const cipher = segmentCipher(location.keys, path, segment.header);
    const isLast = segment === segments.at(-1);
    end = walkSegment({ path, segment, cipher, bytes, isLast, from: undefined }, visit);
    // A running store may have been writing while the file was read, which looks like damage. Read
    // it again: only real damage stays at the same offset.
    while (end.proof !== undefined) {
      const from: WalkedSegment = end;
      const again = await readWhole(location.vfs, path, new Uint8Array(segment.fileBytes));
      end = walkSegment({ path, segment, cipher, bytes: again, isLast, from }, visit);
      if (end.proof !== undefined && end.offset === from.offset) {
        const message = `a synced record is damaged (a newer record is at ${end.proof})`;
        throw corrupt(path, end.offset, message);
      }
    }
  }
  return end;
}

// Checks that a segment ends where its successor says. A successor is created only once all of the
// segment's records are durable.
function checkSuccession(path: string, end: LogEnd, next: SegmentHeader): void {
  if (next.sequence !== end.header.sequence + 1) {
    throw corrupt(path, 0, `segment ${end.header.sequence + 1} is missing`);
  }
  if (end.offset !== next.previousEnd) {
    throw corrupt(
      path,
      end.offset,
      `a record is damaged; the records of this segment end at ${next.previousEnd}`,
    );
  }
}

function walkSegment(
  read: {
    readonly path: string;
    readonly segment: NamedSegment;
    readonly cipher: FileCipher | undefined;
    readonly bytes: Uint8Array;
    readonly isLast: boolean;
    /** The end from an earlier read of the file. */
    readonly from: LogEnd | undefined;
  },
  visit: (walked: WalkedRecord) => string | undefined,
): WalkedSegment {
  const { path, segment, bytes } = read;
  const { header } = segment;
  let offset = read.from?.offset ?? SEGMENT_HEADER_BYTES;
  let marked = read.from?.marked ?? false;
  let durable = read.from?.durable ?? SEGMENT_HEADER_BYTES;
  for (;;) {
    const record = recordAt(bytes, offset, header.salt);
    if (record === undefined) break;
    const body = openBody({ bytes, offset, record }, read.cipher);
    if (body === undefined) throw corrupt(path, offset, "an encrypted record was modified");
    const items = readItems(body);
    if (items === undefined) throw corrupt(path, offset, "the content of a record is malformed");
    const fault = visit({ segment, offset, record, items });
    if (fault !== undefined) throw corrupt(path, offset, fault);
    marked = items.every(({ kind }) => kind === "mark");
    durable = record.durable;
    offset = record.end;
  }
  // A segment gets its final name only after its first record is synced.
  if (offset === SEGMENT_HEADER_BYTES) throw corrupt(path, offset, "the first record is damaged");
  const torn = read.isLast && !isBlank(bytes.subarray(offset));
  const proof = torn ? findCorruptionProof(bytes, offset, header.salt) : undefined;
  return { header, fileBytes: bytes.byteLength, offset, durable, torn, marked, proof };
}

// Whether all bytes are zero: the first one is, and each equals the next.
function isBlank(bytes: Uint8Array): boolean {
  return (bytes[0] ?? 0) === 0 && Buffer.compare(bytes.subarray(1), bytes.subarray(0, -1)) === 0;
}

function openBody(
  found: { readonly bytes: Uint8Array; readonly offset: number; readonly record: RecordView },
  cipher: FileCipher | undefined,
): Uint8Array | undefined {
  const { bytes, offset, record } = found;
  if (cipher === undefined) return record.body;
  const piece = { kind: 0, counter: record.piece } as const;
  const plain = cipher.open(piece, additionalDataOf(bytes.subarray(offset), offset), record.body);
  if (plain === undefined) return undefined;
  // Reuses the buffer of the encrypted data.
  record.body.set(plain);
  return record.body.subarray(0, plain.byteLength);
}

async function readFront(
  vfs: Vfs,
  path: string,
): Promise<{ readonly front: Uint8Array; readonly fileBytes: number }> {
  return withFile(vfs.open(path, "read"), async (file) => {
    const fileBytes = await file.size();
    if (!Number.isInteger(fileBytes)) throw new RangeError(`size of the vfs returned ${fileBytes}`);
    if (fileBytes > SEGMENT_BYTES_MAX) {
      throw corrupt(
        path,
        0,
        `the file has ${fileBytes} bytes, more than the maximum size of a segment`,
      );
    }
    return {
      front: await readFully(file, 0, Math.min(fileBytes, SEGMENT_HEADER_BYTES)),
      fileBytes,
    };
  });
}
