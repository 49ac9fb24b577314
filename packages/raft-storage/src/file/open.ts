import { type FileStoreOptions, type ResolvedOptions, resolveOptions } from "./options.ts";
import type { LogEnd } from "./segment/walk.ts";
import { recover, type RecoveredLog, type SegmentSummary } from "./recovery.ts";
import {
  fillWithZeros,
  isOutOfSpace,
  reasonOf,
  systemCode,
  type Vfs,
  rewriteRange,
} from "./vfs/vfs.ts";
import { join } from "node:path";
import { isRaftStoreError, RaftStoreError } from "../errors.ts";
import { classify } from "./names.ts";
import { KeyRing } from "./keys/key-ring.ts";
import { MARK_BODY, startBody } from "./segment/items.ts";
import { SegmentLog } from "./segment/log.ts";
import { createSegment, publishSegment } from "./segment/roll.ts";
import { SegmentPreallocator } from "./segment/preallocator.ts";
import { SegmentWriter } from "./segment/writer.ts";
import { expiredSnapshots } from "./snapshot/retention.ts";
import { SnapshotCatalog } from "./snapshot/catalog.ts";
import { type FileRaftStore, FileStore } from "./store.ts";
import { IoModeSelector } from "./vfs/io-mode.ts";
import { checkReached, type WalPosition, readWitness, Witness } from "./witness.ts";

/**
 * Opens the store in a directory and locks the directory until `close()`. An incomplete write at
 * the end of the log is removed and reported. Any other damage rejects the call and changes
 * nothing.
 * @throws RaftStoreError `locked`, `corrupt` (with file and offset), `log-lost`, `wrong-key`,
 *   `disk-full`, `failed`, `invalid-argument`.
 */
export async function openFileStore(options: FileStoreOptions): Promise<FileRaftStore> {
  const resolved = resolveOptions(options);
  const { vfs, directory, witnessFile, mustExist } = resolved;
  try {
    const reached = witnessFile === undefined ? undefined : await readWitness(vfs, witnessFile);
    if (mustExist || reached !== undefined) await checkExists(resolved);
    await vfs.makeDirectory(directory);
    const unlock = await vfs.lock(directory);
    try {
      return await openLocked(resolved, unlock, reached);
    } catch (error) {
      await unlock();
      throw error;
    }
  } catch (cause) {
    if (isRaftStoreError(cause)) throw cause;
    const code = isOutOfSpace(cause) ? "disk-full" : "failed";
    const message = `cannot open ${directory}: ${reasonOf(cause)}`;
    throw new RaftStoreError(code, message, { file: directory, cause });
  }
}

// Checks that the log directory exists. Runs before it would be created, so that the missing
// directory can still be moved into place.
async function checkExists({ vfs, directory }: ResolvedOptions): Promise<void> {
  const names = await vfs.list(directory).catch((error: unknown) => {
    if (systemCode(error) !== "ENOENT") throw error;
    return [];
  });
  if (names.some((name) => classify(name).type === "segment")) return;
  throw new RaftStoreError("log-lost", `the log in ${directory} is missing`, { file: directory });
}

async function openLocked(
  options: ResolvedOptions,
  unlock: () => Promise<void>,
  reached: WalPosition | undefined,
): Promise<FileRaftStore> {
  const { vfs, directory, witnessFile } = options;
  const keys = await loadKeys(options);
  const recovered = await recover({ vfs, directory, keys });
  const { end } = recovered;
  if (reached !== undefined && end !== undefined) {
    checkReached(directory, { sequence: end.header.sequence, offset: end.offset }, reached);
  }
  if (keys?.isEmpty === true) await keys.rotate();
  const old = expiredSnapshots(recovered.snapshots, options, options.nowMs());
  const removed = [...recovered.obsolete, ...old.map(({ name }) => name)];
  const snapshots = recovered.snapshots.filter((file) => !old.includes(file));
  const log = await openLog(options, recovered, keys);
  let witness: Witness | undefined;
  try {
    // In any order, because none of them is part of the current log.
    for (const name of removed) await vfs.remove(join(directory, name));
    // Needed even if nothing was removed: earlier renames may not be durable yet.
    await vfs.syncDirectory(directory);
    const used = [...log.segments, ...snapshots].map(({ keyId }) => keyId ?? 0);
    await keys?.keepOnly(new Set(used));
    const { segments, state, torn } = recovered;
    options.onRecovery({ segments: segments.length, entries: state.entries.length, torn, removed });
    if (witnessFile !== undefined) witness = await Witness.open(vfs, witnessFile, log.durable);
  } catch (error) {
    await log.close();
    throw error;
  }
  const catalog = new SnapshotCatalog({ ...options, keys }, options, snapshots);
  return new FileStore({ options, unlock, keys, log, witness, catalog }, recovered.state);
}

// Loads the data keys. Without a provider, the first encrypted file causes an error that names it.
async function loadKeys({ keyProvider, ...place }: ResolvedOptions): Promise<KeyRing | undefined> {
  return keyProvider && KeyRing.load({ ...place, provider: keyProvider });
}

async function openLog(
  options: ResolvedOptions,
  recovered: RecoveredLog,
  keys: KeyRing | undefined,
): Promise<SegmentLog> {
  const { vfs, directory } = options;
  const ioMode = new IoModeSelector(options.diskCalls);
  const preallocator = new SegmentPreallocator({
    ...options,
    onAllocationFailed: (cause) => reportDiskFull(options, cause),
  });
  const name = recovered.segments.at(-1)?.name;
  const { segments, writer } =
    recovered.end === undefined || name === undefined
      ? await createFirstSegment({ ...options, keys }, preallocator, ioMode)
      : {
          segments: recovered.segments,
          writer: await openEnd({ vfs, path: join(directory, name) }, recovered.end, ioMode),
        };
  const log = new SegmentLog({ vfs, directory, keys, preallocator, segments, writer });
  if (keys === undefined || recovered.end === undefined) return log;
  try {
    // An encrypted segment must not be continued by another process, because nonces could repeat;
    // see keys/cipher.ts.
    const { hardState, snapshot } = recovered.state;
    await log.begin(startBody(hardState, snapshot));
    return log;
  } catch (error) {
    await log.close();
    throw error;
  }
}

async function openEnd(
  { vfs, path }: { readonly vfs: Vfs; readonly path: string },
  end: LogEnd,
  ioMode: IoModeSelector,
): Promise<SegmentWriter> {
  const file = await vfs.open(path, "update");
  try {
    // Records that were written but not synced before a crash may be in the page cache only. If
    // their sync failed, a later sync does not write them, although it succeeds. So write them
    // again.
    await rewriteRange(file, end.durable, end.offset);
    if (end.torn) await fillWithZeros(file, end.offset, end.fileBytes);
    await file.sync();
    return await SegmentWriter.open(file, { ...end, cipher: undefined }, ioMode);
  } catch (error) {
    await file.close();
    throw error;
  }
}

async function createFirstSegment(
  place: ResolvedOptions & { readonly keys: KeyRing | undefined },
  preallocator: SegmentPreallocator,
  ioMode: IoModeSelector,
): Promise<{ readonly segments: readonly SegmentSummary[]; readonly writer: SegmentWriter }> {
  const { vfs, directory } = place;
  const created = await createSegment(place, preallocator, {
    sequence: 1,
    previousEnd: 0,
    reset: false,
    start: MARK_BODY,
    nextBodyBytes: 0,
  });
  try {
    const name = await publishSegment(vfs, directory, created);
    const writer = await SegmentWriter.open(created.file, created.end, ioMode);
    return { segments: [{ name, indexMax: 0 }], writer };
  } catch (error) {
    await created.file.close();
    throw error;
  }
}

// Reports a full disk during preallocation. Other errors recur when the segment is needed, and are
// thrown then.
function reportDiskFull({ onDiskFull, directory }: ResolvedOptions, cause: unknown): void {
  if (!isOutOfSpace(cause)) return;
  const message =
    "the disk is full: no space for the next log segment; appends continue until the current one is full";
  onDiskFull(new RaftStoreError("disk-full", message, { file: directory, cause }));
}
