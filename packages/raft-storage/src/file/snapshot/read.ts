import { type FileCipher, AUTH_TAG_BYTES } from "../keys/cipher.ts";
import type { LogLocation } from "../segment/walk.ts";
import type { SnapshotHeader, SnapshotEncryption } from "./format.ts";
import type { SnapshotMetadata } from "@waggle/raft-core";
import type { SnapshotReader } from "../../store.ts";
import { readFully, readInto, type Vfs, type VfsFile, withFile } from "../vfs/vfs.ts";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { corrupt, RaftStoreError } from "../../errors.ts";
import { SNAPSHOT_CHUNK_BYTES } from "../../limits.ts";
import { snapshotName } from "../names.ts";
import {
  decodeSnapshotHeader,
  piecesOf,
  SNAPSHOT_HEADER_BYTES,
  SNAPSHOT_METADATA_BYTES_MAX,
  snapshotCipher,
  storedDataBytes,
} from "./format.ts";

/** Reads the header of a snapshot file. Returns undefined if it is invalid. */
export async function readSnapshotHeader(
  vfs: Vfs,
  path: string,
): Promise<SnapshotHeader | undefined> {
  return withFile(vfs.open(path, "read"), async (file) => {
    const front = await readFully(file, 0, SNAPSHOT_HEADER_BYTES + SNAPSHOT_METADATA_BYTES_MAX);
    const head = decodeSnapshotHeader(front);
    return typeof head === "string" ? undefined : head;
  });
}

/** Opens the snapshot file that the log refers to. @throws RaftStoreError `corrupt`. */
export async function openSnapshotFile(
  { vfs, directory, keys }: LogLocation,
  metadata: Pick<SnapshotMetadata, "index" | "term">,
): Promise<SnapshotReader> {
  const path = join(directory, snapshotName(metadata));
  const file = await vfs.open(path, "read").catch((cause: unknown) => {
    const message = `${path}: the log refers to this snapshot, but it cannot be read`;
    throw new RaftStoreError("corrupt", message, { file: path, cause });
  });
  try {
    const head = await readHead(file);
    if (head.metadata.index !== metadata.index || head.metadata.term !== metadata.term) {
      throw corrupt(file.path, SNAPSHOT_HEADER_BYTES, "the file contains a different snapshot");
    }
    const { seal } = head;
    const pieces =
      seal &&
      readPieces(file, head, { seal, cipher: snapshotCipher(keys, path, { ...head, seal }) });
    return readerOf(file, head, pieces);
  } catch (error) {
    await file.close();
    throw error;
  }
}

async function readHead(file: VfsFile): Promise<SnapshotHeader> {
  const front = await readFully(file, 0, SNAPSHOT_HEADER_BYTES + SNAPSHOT_METADATA_BYTES_MAX);
  const head = decodeSnapshotHeader(front);
  if (typeof head === "string") throw corrupt(file.path, 0, head);
  if ((await file.size()) !== head.dataOffset + storedDataBytes(head.dataBytes, head.seal)) {
    const message = `the file does not contain the expected ${head.dataBytes} bytes of data`;
    throw corrupt(file.path, 16, message);
  }
  return head;
}

function readerOf(
  file: VfsFile,
  head: SnapshotHeader,
  pieces: AsyncIterable<Uint8Array> | undefined,
): SnapshotReader {
  let chunks = pieces;
  let closed: Promise<void> | undefined;
  return {
    metadata: head.metadata,
    byteLength: head.dataBytes,
    chunks: (options) => (chunks ??= readChunks(file, head, options?.reuseBuffer === true)),
    close: () => (closed ??= file.close()),
  };
}

// Streams an unencrypted snapshot. The last chunk is yielded only after the overall checksum is
// verified.
async function* readChunks(
  file: VfsFile,
  head: SnapshotHeader,
  reuseBuffer: boolean,
): AsyncGenerator<Uint8Array> {
  let buffer: Uint8Array | undefined;
  let crc = 0;
  for (let done = 0; done < head.dataBytes;) {
    const wanted = Math.min(SNAPSHOT_CHUNK_BYTES, head.dataBytes - done);
    if (buffer === undefined || !reuseBuffer) buffer = new Uint8Array(wanted);
    const chunk = await readInto(file, head.dataOffset + done, buffer.subarray(0, wanted));
    done += wanted;
    crc = crc32(chunk, crc);
    const atEnd = done === head.dataBytes;
    if (chunk.byteLength < wanted || (atEnd && crc !== head.dataCrc)) {
      throw corrupt(file.path, head.dataOffset, "the checksum of the data does not match");
    }
    yield chunk;
  }
}

// Streams an encrypted snapshot. Each piece is authenticated before it is yielded, and the final
// one must be marked as final.
async function* readPieces(
  file: VfsFile,
  head: SnapshotHeader,
  sealed: { readonly seal: SnapshotEncryption; readonly cipher: FileCipher },
): AsyncGenerator<Uint8Array> {
  const count = piecesOf(head.dataBytes, sealed.seal);
  const pieceBytes = sealed.seal.pieceBytes + AUTH_TAG_BYTES;
  const end = head.dataOffset + storedDataBytes(head.dataBytes, sealed.seal);
  for (let counter = 0; counter < count; counter += 1) {
    const offset = head.dataOffset + counter * pieceBytes;
    const stored = await readFully(file, offset, Math.min(pieceBytes, end - offset));
    const kind = counter === count - 1 ? 1 : 0;
    const plain = sealed.cipher.open({ kind, counter }, new Uint8Array(0), stored);
    if (plain === undefined) throw corrupt(file.path, offset, "an encrypted piece was modified");
    if (plain.byteLength > 0) yield plain;
  }
}
