import type { SnapshotMetadata } from "@waggle/raft-core";
import type { SnapshotReader } from "@waggle/raft-storage";
import { BackupDecoder } from "./format.ts";

/**
 * Passes the snapshot in a backup to `use`. Resolves only if the whole backup is intact, even if
 * `use` ignores an error or stops early. Closes the stream.
 */
export async function readBackup(
  backup: unknown,
  use: (snapshot: SnapshotReader) => Promise<unknown>,
): Promise<SnapshotMetadata> {
  const source = isStream(backup) ? backup[Symbol.asyncIterator]() : [backup].values();
  const decoder = new BackupDecoder(source);
  // Reads are chained, so every read after a failed one fails with the same error.
  let last: Promise<Uint8Array | undefined> = Promise.resolve(undefined);
  const next = (): typeof last => (last = last.then(() => decoder.next()));
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let chunk = await next(); chunk !== undefined; chunk = await next()) yield chunk;
  }
  try {
    const header = await decoder.header();
    // If reading the backup failed, throw that error instead of the follow-up error from `use`.
    await use({ ...header, chunks, close: () => Promise.resolve() }).finally(() => last);
    while ((await next()) !== undefined);
    return header.metadata;
  } finally {
    await source.return?.();
  }
}

function isStream(value: unknown): value is AsyncIterable<unknown> {
  return typeof value === "object" && value !== null && Symbol.asyncIterator in value;
}
