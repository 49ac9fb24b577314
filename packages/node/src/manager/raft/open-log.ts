import {
  createKeyProvider,
  type FileRaftStore,
  type FileStoreOptions,
  type KeyProvider,
  openFileStore,
} from "@waggle/raft-storage/file";
import { codeOf, NodeError } from "../../base/errors.ts";
import type { ManagerKeys } from "../../base/identity/identity.ts";
import type { Disk } from "../../base/platform.ts";
import { LOG_SEGMENT_BYTES } from "../limits.ts";

/** Id of the encryption key in the files of the Raft log. */
const LOG_KEY_ID = "log";

/** The log's encryption keys. During a rotation, it may use either. */
export type LogKeys = Pick<ManagerKeys, "logKey" | "formerLogKey">;

/**
 * Opens a manager's Raft log, which is encrypted if there is a `logKey`. `keys` is called again by
 * `rotateKeys`.
 * @throws NodeError `damaged` if the log has another key; the store's error if the log is damaged,
 *   lost or in use.
 */
export async function openLog(
  disk: Disk,
  directory: string,
  keys: () => LogKeys,
  options: Pick<FileStoreOptions, "onDiskFull" | "segmentBytes" | "witnessFile" | "mustExist"> = {},
): Promise<FileRaftStore> {
  const keyProvider: KeyProvider = {
    wrap: (dataKey) => providerOf(keys().logKey).wrap(dataKey),
    unwrap: (wrapped) =>
      providerOf(keys().logKey)
        .unwrap(wrapped)
        .catch(() => providerOf(keys().formerLogKey).unwrap(wrapped)),
  };
  try {
    return await openFileStore({
      directory,
      segmentBytes: LOG_SEGMENT_BYTES,
      snapshotsMax: 1,
      ...options,
      ...disk.log,
      ...(keys().logKey && { keyProvider }),
    });
  } catch (cause) {
    if (codeOf(cause) !== "wrong-key") throw cause;
    throw new NodeError(
      "damaged",
      `the Raft log in ${directory} is encrypted with another key than the one in identity.json`,
      { cause },
    );
  }
}

function providerOf(key: Uint8Array | undefined): KeyProvider {
  return createKeyProvider(() => ({
    current: LOG_KEY_ID,
    keys: key === undefined ? {} : { [LOG_KEY_ID]: key },
  }));
}
