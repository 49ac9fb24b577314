import type { LogEnd, LogLocation } from "./segment/walk.ts";
import type { SnapshotFile } from "./snapshot/retention.ts";
import { corrupt, type IntactPart, isRaftStoreError, RaftStoreError } from "../errors.ts";
import type { SnapshotMetadata } from "@waggle/raft-core";
import type { StoredState } from "../store.ts";
import { join } from "node:path";
import { classify, type NamedFile, snapshotName } from "./names.ts";
import { SEGMENT_HEADER_BYTES } from "./segment/format.ts";
import { isEntry } from "./segment/items.ts";
import { LogReplay } from "./segment/replay.ts";
import { readHeaders, walkLog, type WalkedRecord } from "./segment/walk.ts";
import { openSnapshotFile, readSnapshotHeader } from "./snapshot/read.ts";
import { listNames } from "./vfs/vfs.ts";

/** A segment of the log, as tracked by the store. */
export interface SegmentSummary {
  readonly name: string;
  /** Highest entry index in it; 0 without entries. */
  indexMax: number;
  /** Id of the data key that encrypts its records, if any. */
  readonly keyId?: number | undefined;
}

/** The result of a read-only scan of the store's directory. */
export interface RecoveredLog {
  readonly state: StoredState;
  readonly segments: readonly SegmentSummary[];
  /** Undefined if there is no log yet. */
  readonly end: LogEnd | undefined;
  /** The file and the offset of an incomplete write at the end. */
  readonly torn: { readonly file: string; readonly offset: number } | undefined;
  /** Valid snapshots in ascending order, ending with the current one. */
  readonly snapshots: readonly SnapshotFile[];
  /** Files that are no longer needed. */
  readonly obsolete: readonly string[];
}

/**
 * Reads a directory without changing it. Calls `visit` for each record of the current log.
 * @throws RaftStoreError `corrupt` with file, offset and the intact part before it, `failed`.
 */
export async function recover(
  location: LogLocation,
  visit: (walked: WalkedRecord) => void = () => undefined,
): Promise<RecoveredLog> {
  const { vfs, directory } = location;
  const files = (await listNames(vfs, directory)).map(classify);
  const names = files
    .filter((file) => file.type === "segment")
    .sort((left, right) => left.sequence - right.sequence);
  const segments = await readHeaders(location, names);
  const start = Math.max(
    segments.findLastIndex(({ header }) => header.reset),
    0,
  );
  const reader = new LogReader(visit);
  const walkedTo = await reader.addIntactPart(() =>
    walkLog(location, segments.slice(start), (walked) => reader.take(walked)),
  );
  const end = reader.withoutMissingSnapshot(walkedTo, new Set(files.map(({ name }) => name)));
  const fault = reader.replay.check();
  if (fault !== undefined) throw corrupt(join(directory, segments[start]?.name ?? ""), 0, fault);
  const state = reader.replay.state();
  if (state.snapshot !== undefined) {
    await (await openSnapshotFile(location, state.snapshot)).close();
  }
  const snapshots = await readSnapshots(location, { files, state });
  const known = new Set(snapshots.map(({ name }) => name));
  const obsolete = [
    ...segments.slice(0, start).map(({ name }) => name),
    ...files
      .filter(({ type, name }) => type === "temporary" || (type === "snapshot" && !known.has(name)))
      .map(({ name }) => name),
  ];
  const last = join(directory, reader.summaries.at(-1)?.name ?? "");
  const torn = end?.torn === true ? { file: last, offset: end.offset } : undefined;
  return { state, segments: reader.summaries, end, torn, snapshots, obsolete };
}

/** Reads records and counts the intact ones. */
class LogReader {
  readonly replay = new LogReplay();
  readonly summaries: SegmentSummary[] = [];
  readonly #visit: (walked: WalkedRecord) => void;
  #records = 0;
  /** Offset of the last record, and the snapshot that was current before it. */
  #last: { readonly offset: number; readonly snapshot: SnapshotMetadata | undefined } | undefined;

  constructor(visit: (walked: WalkedRecord) => void) {
    this.#visit = visit;
  }

  take(walked: WalkedRecord): string | undefined {
    const { name, header } = walked.segment;
    if (this.summaries.at(-1)?.name !== name) {
      this.summaries.push({ name, indexMax: 0, keyId: header.key?.id });
    }
    const summary = this.summaries.at(-1);
    this.#last = { offset: walked.offset, snapshot: this.replay.snapshot };
    for (const item of walked.items) {
      const fault = this.replay.apply(item);
      if (fault !== undefined) return fault;
      if (isEntry(item) && summary !== undefined) {
        summary.indexMax = Math.max(summary.indexMax, item.index);
      }
    }
    this.#records += 1;
    this.#visit(walked);
    return undefined;
  }

  /**
   * Returns the end of the log, excluding a last record that refers to a missing snapshot file. The
   * file is written before the record, so this happens only when a save was rolled back on a full
   * disk that had no space even to invalidate the record.
   */
  withoutMissingSnapshot(end: LogEnd | undefined, names: ReadonlySet<string>): LogEnd | undefined {
    const { snapshot } = this.replay;
    if (end === undefined || this.#last === undefined || snapshot === undefined) return end;
    const isOfLast = snapshot !== this.#last.snapshot && this.#last.offset > SEGMENT_HEADER_BYTES;
    if (!isOfLast || names.has(snapshotName(snapshot))) return end;
    this.replay.restoreSnapshot(this.#last.snapshot);
    return { ...end, offset: this.#last.offset, torn: true };
  }

  /** Adds the intact part of the log to an error. */
  async addIntactPart<T>(walk: () => Promise<T>): Promise<T> {
    try {
      return await walk();
    } catch (error) {
      if (!isRaftStoreError(error) || error.code !== "corrupt") throw error;
      const { file = "", offset = 0 } = error;
      const intact = this.#intact();
      const message = `${error.message}; intact before the damage: ${formatIntactPart(intact)}`;
      throw new RaftStoreError("corrupt", message, { file, offset, intact });
    }
  }

  #intact(): IntactPart {
    const { entries } = this.replay.state();
    const first = entries[0]?.index;
    const last = entries.at(-1)?.index;
    return {
      segments: Math.max(this.summaries.length - 1, 0),
      records: this.#records,
      entries: first === undefined || last === undefined ? undefined : { first, last },
    };
  }
}

function formatIntactPart({ segments, records, entries }: IntactPart): string {
  const range = entries === undefined ? "no entry" : `entries ${entries.first} to ${entries.last}`;
  return `${segments} whole segments, ${records} records, ${range}`;
}

// Lists the snapshot files up to the current snapshot. Newer files were never installed and are
// skipped.
async function readSnapshots(
  { vfs, directory }: LogLocation,
  found: { readonly files: readonly NamedFile[]; readonly state: StoredState },
): Promise<readonly SnapshotFile[]> {
  const { snapshot } = found.state;
  if (snapshot === undefined) return [];
  const currentName = snapshotName(snapshot);
  const snapshots: SnapshotFile[] = [];
  for (const file of found.files) {
    if (file.type !== "snapshot" || file.name > currentName) continue;
    const head = await readSnapshotHeader(vfs, join(directory, file.name));
    const { name, metadata } = file;
    snapshots.push({ name, metadata, takenAtMs: head?.takenAtMs, keyId: head?.seal?.key.id });
  }
  return snapshots.sort((left, right) => (left.name < right.name ? -1 : 1));
}
