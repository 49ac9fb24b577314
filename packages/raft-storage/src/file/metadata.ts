import { join } from "node:path";
import { crc32 } from "node:zlib";
import { corrupt } from "../errors.ts";
import { readU32, writeU32 } from "../internal/integers.ts";
import { METADATA_BYTES_MAX } from "../limits.ts";
import { METADATA_NAME } from "./names.ts";
import { replaceFile } from "./replace-file.ts";
import { listNames, readFully, type Vfs, withFile } from "./vfs/vfs.ts";

/** Size of the little-endian CRC-32 that follows the data in the file. */
const CRC_BYTES = 4;

interface MetadataLocation {
  readonly vfs: Vfs;
  readonly directory: string;
}

/**
 * Reads the metadata file. Returns undefined if there is no file.
 * @throws RaftStoreError `corrupt`; disk errors.
 */
export async function readMetadataFile({
  vfs,
  directory,
}: MetadataLocation): Promise<Uint8Array | undefined> {
  if (!(await listNames(vfs, directory)).includes(METADATA_NAME)) return undefined;
  const path = join(directory, METADATA_NAME);
  const bytes = await withFile(vfs.open(path, "read"), async (file) =>
    readFully(file, 0, Math.min(await file.size(), METADATA_BYTES_MAX + CRC_BYTES)),
  );
  const data = bytes.subarray(0, -CRC_BYTES);
  if (bytes.byteLength >= CRC_BYTES && readU32(bytes, data.byteLength) === crc32(data)) return data;
  throw corrupt(path, 0, "the checksum does not match");
}

/** Replaces the file atomically and durably. @throws disk errors. */
export function writeMetadataFile(location: MetadataLocation, data: Uint8Array): Promise<void> {
  const bytes = new Uint8Array(data.byteLength + CRC_BYTES);
  bytes.set(data);
  writeU32(bytes, data.byteLength, crc32(data));
  return replaceFile(location, METADATA_NAME, bytes);
}
