// 0.0.0 did not encrypt the Raft log. Fixture: 59845c1.
import { join } from "node:path";
import type { Entry } from "@waggle/raft-core";
import type { RaftStore } from "@waggle/raft-storage";
import type { IdentityStore } from "../base/identity/identity-store.ts";
import { createLogKey } from "../base/identity/identity.ts";
import type { NodeContext } from "../base/context.ts";
import { deleteLogs, hadLog, logFolderOf, witnessFilePath } from "../member-files.ts";
import { openLog } from "../manager/raft/open-log.ts";

/** Bytes of entries that are copied at a time. */
const LOG_COPY_BYTES = 4 * 1024 * 1024;
/** Bytes of a segment while the log is copied. Larger ones take longer to prepare. */
const LOG_COPY_SEGMENT_BYTES = 1024 * 1024;

const ENCRYPTED_FOLDER = "raft-0";

/**
 * Replaces an unencrypted log with an encrypted copy. Writing the identity is the commit point, so
 * after a crash either the old or the new log is in use.
 */
export async function encryptLog(
  { dataDirectory, platform, logger }: Pick<NodeContext, "dataDirectory" | "platform" | "logger">,
  identity: IdentityStore,
): Promise<void> {
  const { disk, random } = platform;
  const { manager } = identity.current;
  if (manager !== undefined && manager.logKey === undefined) {
    const encrypted = { ...manager, logKey: createLogKey(random), logFolder: ENCRYPTED_FOLDER };
    await disk.remove(join(dataDirectory, ENCRYPTED_FOLDER));
    const options = { segmentBytes: LOG_COPY_SEGMENT_BYTES };
    const from = await openLog(disk, join(dataDirectory, logFolderOf(manager)), () => manager, {
      ...options,
      witnessFile: witnessFilePath(dataDirectory, manager),
      mustExist: hadLog(identity.current),
    });
    try {
      const to = await openLog(
        disk,
        join(dataDirectory, ENCRYPTED_FOLDER),
        () => encrypted,
        options,
      );
      await copyLog(from, to).finally(() => to.close());
    } finally {
      await from.close();
    }
    await disk.sync(dataDirectory);
    await identity.update({ manager: encrypted });
    logger.info("the Raft log is now encrypted");
  }
  if (identity.current.manager?.logFolder === ENCRYPTED_FOLDER) {
    await deleteLogs(disk, dataDirectory, [ENCRYPTED_FOLDER]);
  }
}

async function copyLog(from: RaftStore, to: RaftStore): Promise<void> {
  const { hardState, snapshot, entries } = from.initial();
  const metadata = await from.readMetadata?.();
  if (metadata !== undefined) await to.writeMetadata?.(metadata);
  const reader = await from.openSnapshot();
  try {
    if (reader !== undefined) {
      await to.saveSnapshot(reader.metadata, reader.chunks(), { truncateLog: true });
    }
  } finally {
    await reader?.close();
  }
  let batch: Entry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    if (entry.index <= (snapshot?.index ?? 0)) continue;
    batch.push(entry);
    bytes += entry.data.byteLength;
    if (bytes < LOG_COPY_BYTES) continue;
    await to.append({ hardState: undefined, entries: batch, sync: false });
    [batch, bytes] = [[], 0];
  }
  await to.append({ hardState, entries: batch, sync: true });
}
