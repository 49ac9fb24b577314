import type { KeyProvider } from "./keys/provider.ts";
import type { DiskCalls } from "./vfs/io-mode.ts";
import type { Vfs } from "./vfs/vfs.ts";
import { invalid, type RaftStoreError } from "../errors.ts";
import {
  IDLE_MARK_MS_DEFAULT,
  SEGMENT_BYTES_DEFAULT,
  SEGMENT_BYTES_MAX,
  SEGMENT_BYTES_MIN,
  SNAPSHOT_AGE_MS_MAX_DEFAULT,
  SNAPSHOTS_MAX_DEFAULT,
  SNAPSHOTS_MAX_LIMIT,
} from "../limits.ts";
import { createNodeVfs } from "./vfs/node-vfs.ts";

/** The repairs made while opening a store. */
export interface RecoveryReport {
  readonly segments: number;
  readonly entries: number;
  /** The torn write at the end of the log that was removed. Undefined after a clean close. */
  readonly torn: { readonly file: string; readonly offset: number } | undefined;
  /** Names of deleted files: incomplete or replaced. */
  readonly removed: readonly string[];
}

/** Options of {@link openFileStore}. */
export interface FileStoreOptions {
  /** Created if missing. Only this store may use it. */
  readonly directory: string;
  /**
   * A file outside of `directory`, in which the store records the end position of its log. If the
   * log is later missing, truncated or an older copy, the open rejects with `log-lost`. Created if
   * missing. Default: none.
   */
  readonly witnessFile?: string;
  /**
   * Whether to reject with `log-lost` if there is no log, instead of creating one. Default false.
   */
  readonly mustExist?: boolean;
  /**
   * Size of a log segment in bytes, 4 KiB to 1 GiB, a multiple of 8. Default
   * {@link SEGMENT_BYTES_DEFAULT}.
   */
  readonly segmentBytes?: number;
  /**
   * Number of snapshots to keep, including the newest, 1 to 64. Default
   * {@link SNAPSHOTS_MAX_DEFAULT}.
   */
  readonly snapshotsMax?: number;
  /**
   * Maximum age of older snapshots in milliseconds, 0 or more. Checked at open and when a snapshot
   * is saved or installed. Default {@link SNAPSHOT_AGE_MS_MAX_DEFAULT}.
   */
  readonly snapshotAgeMsMax?: number;
  /** Milliseconds since 1970, for the age of snapshots. Default: the system clock. */
  readonly nowMs?: () => number;
  /** Called once, before the open resolves. If it throws, the open rejects. Default: ignored. */
  readonly onRecovery?: (report: RecoveryReport) => void;
  /**
   * Whether appends use synchronous or thread-pool I/O. Default `auto`, which balances speed
   * against a responsive event loop.
   */
  readonly diskCalls?: DiskCalls;
  /**
   * Milliseconds without an append until the end of the log is marked as synced. 0 disables the
   * mark, for tests that must not depend on time. Default {@link IDLE_MARK_MS_DEFAULT}.
   */
  readonly idleMarkMs?: number;
  /**
   * Called when the disk has no space for the next segment. Appends continue in the rest of the
   * current one. When that is full, they are rejected with `disk-full`. Called again for each
   * failed attempt. Its errors become warnings of the process. Default: ignored.
   */
  readonly onDiskFull?: (error: RaftStoreError) => void;
  /** Enables encryption. Existing data stays unencrypted until it is compacted. Default: none. */
  readonly keyProvider?: KeyProvider;
  /** The file system. Default: that of this machine. */
  readonly vfs?: Vfs;
}

/** Options with all defaults filled in. */
export interface ResolvedOptions extends Required<
  Omit<FileStoreOptions, "witnessFile" | "keyProvider">
> {
  readonly witnessFile: string | undefined;
  readonly keyProvider: KeyProvider | undefined;
}

/** @throws RaftStoreError `invalid-argument`. */
export function resolveOptions(options: FileStoreOptions): ResolvedOptions {
  const segmentBytes = options.segmentBytes ?? SEGMENT_BYTES_DEFAULT;
  const inRange = segmentBytes >= SEGMENT_BYTES_MIN && segmentBytes <= SEGMENT_BYTES_MAX;
  if (!inRange || segmentBytes % 8 !== 0) {
    throw invalid(
      `segmentBytes must be a multiple of 8, from ${SEGMENT_BYTES_MIN} to ${SEGMENT_BYTES_MAX}, not ${segmentBytes}`,
    );
  }
  const snapshotsMax = options.snapshotsMax ?? SNAPSHOTS_MAX_DEFAULT;
  if (!Number.isInteger(snapshotsMax) || snapshotsMax < 1 || snapshotsMax > SNAPSHOTS_MAX_LIMIT) {
    throw invalid(`snapshotsMax must be 1 to ${SNAPSHOTS_MAX_LIMIT}, not ${snapshotsMax}`);
  }
  const snapshotAgeMsMax = options.snapshotAgeMsMax ?? SNAPSHOT_AGE_MS_MAX_DEFAULT;
  if (!(snapshotAgeMsMax >= 0)) {
    throw invalid(`snapshotAgeMsMax must be at least 0, not ${snapshotAgeMsMax}`);
  }
  const idleMarkMs = options.idleMarkMs ?? IDLE_MARK_MS_DEFAULT;
  if (!(idleMarkMs >= 0 && idleMarkMs <= 2_147_483_647)) {
    throw invalid(`idleMarkMs must be 0 or a number of milliseconds, not ${idleMarkMs}`);
  }
  if (options.directory === "") throw invalid("directory must not be empty");
  return {
    directory: options.directory,
    witnessFile: options.witnessFile,
    mustExist: options.mustExist ?? false,
    segmentBytes,
    snapshotsMax,
    snapshotAgeMsMax,
    nowMs: checkedTime(options.nowMs ?? Date.now),
    diskCalls: options.diskCalls ?? "auto",
    idleMarkMs,
    onDiskFull: (error) => void notify(options.onDiskFull, error),
    keyProvider: options.keyProvider,
    onRecovery: options.onRecovery ?? (() => undefined),
    vfs: options.vfs ?? createNodeVfs(),
  };
}

// Wraps the clock to validate its results. The time goes into snapshot headers, and an invalid one
// makes the header unreadable.
function checkedTime(nowMs: () => number): () => number {
  return () => {
    const time = nowMs();
    if (Number.isFinite(time) && time >= 0 && time <= Number.MAX_SAFE_INTEGER) return time;
    throw invalid(`nowMs must return the number of milliseconds since 1970, not ${time}`);
  };
}

// Invokes an application callback from background work, where no caller could receive its error.
async function notify(
  onDiskFull: ((error: RaftStoreError) => unknown) | undefined,
  error: RaftStoreError,
): Promise<void> {
  try {
    await onDiskFull?.(error);
  } catch (cause) {
    process.emitWarning(invalid(`onDiskFull threw ${String(cause)}; the store continues`));
  }
}
