import type { RecordBody } from "../../src/file/segment/items.ts";
import type { FaultVfs } from "../../src/testing/index.ts";
import { type FileRaftStore, openFileStore, type RecoveryReport } from "../../src/file/index.ts";
import { segmentName } from "../../src/file/names.ts";
import { decodeSegmentHeader, padded, recordBytes } from "../../src/file/segment/format.ts";
import { writeRecord } from "../../src/file/segment/writer.ts";
import { readFully, writeFully } from "../../src/file/vfs/vfs.ts";

const directory = "/raft";

/** The path of a segment, counted from 1. */
export function segmentAt(sequence: number): string {
  return `${directory}/${segmentName(sequence)}`;
}

/** A store of small segments in which time plays no part. */
export function openOn(
  vfs: FaultVfs,
  options: { onRecovery?: (report: RecoveryReport) => void; segmentBytes?: number } = {},
): Promise<FileRaftStore> {
  return openFileStore({ directory, segmentBytes: 4_096, idleMarkMs: 0, ...options, vfs });
}

/** All bytes of a file. */
export async function read(vfs: FaultVfs, path: string): Promise<Uint8Array> {
  const file = await vfs.open(path, "read");
  return readFully(file, 0, await file.size());
}

/** Puts a file of these bytes in the place of what is there. */
export async function replace(vfs: FaultVfs, path: string, bytes: Uint8Array): Promise<void> {
  const file = await vfs.open(path, "create");
  await writeFully(file, bytes, 0);
  await file.sync();
  await vfs.syncDirectory(directory);
}

/** Where what was written ends: behind the last byte that is not zero. */
export function endOf(bytes: Uint8Array): number {
  return bytes.findLastIndex((byte) => byte !== 0) + 1;
}

/** Writes a sound record behind the last one, whatever it says. */
export async function forge(vfs: FaultVfs, path: string, body: RecordBody): Promise<void> {
  const bytes = await read(vfs, path);
  const header = decodeSegmentHeader(bytes);
  if (typeof header === "string") throw new RangeError(header);
  const offset = padded(endOf(bytes));
  const record = bytes.subarray(offset, offset + recordBytes(body.byteLength));
  writeRecord(record, body, { salt: header.salt, offset, durable: 0, seal: undefined });
  await replace(vfs, path, bytes);
}
