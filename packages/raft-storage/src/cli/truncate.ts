import type { LogLocation, WalkedRecord } from "../file/segment/walk.ts";
import { logIndex } from "@waggle/raft-core";
import { join } from "node:path";
import { isRaftStoreError } from "../errors.ts";
import { classify } from "../file/names.ts";
import { openFileStore } from "../file/open.ts";
import { recover } from "../file/recovery.ts";
import { SEGMENT_HEADER_BYTES } from "../file/segment/format.ts";
import { isEntry } from "../file/segment/items.ts";
import { fillWithZeros, withFile } from "../file/vfs/vfs.ts";
import { type RaftLogArguments, type RaftLogDependencies, UsageError } from "./command.ts";
import { openLogLocation } from "./key-file.ts";

const NOT_DONE = 2;

/**
 * Deletes the end of a log.
 * @throws RaftStoreError `locked`, `corrupt`; UsageError if nothing valid would remain.
 */
export async function truncate(args: RaftLogArguments, deps: RaftLogDependencies): Promise<number> {
  const { after = "" } = args;
  if (/^\d{1,15}$/.test(after)) return truncateEntries(args, deps, Number(after));
  const [, name, offsetText] = /^(log-[0-9a-f]{16}\.wal)@(\d{1,15})$/.exec(after) ?? [];
  if (name === undefined || offsetText === undefined) {
    throw new UsageError("truncate requires --after INDEX or --after FILE@OFFSET");
  }
  return truncateFile(args, deps, { name, offset: Number(offsetText) });
}

// Appends the last kept entry again, which replaces it and everything after it. No data is
// overwritten.
async function truncateEntries(
  args: RaftLogArguments,
  deps: RaftLogDependencies,
  index: number,
): Promise<number> {
  const { directory, provider, yes } = args;
  const { vfs, out, err } = deps;
  const unlock = await vfs.lock(directory);
  const { state } = await openLogLocation(args, deps).then(recover).finally(unlock);
  const { hardState } = state;
  const last = state.entries.at(-1)?.index ?? 0;
  const kept = state.entries.find((entry) => entry.index === index);
  if (kept === undefined || index <= (state.snapshot?.index ?? 0)) {
    throw new UsageError(`entry ${index} is not in the log after the snapshot`);
  }
  const commit = hardState?.commit ?? 0;
  out(`deletes ${last - index} entries, ${index + 1} to ${last}`);
  if (commit > index) {
    out(`warning: entries up to ${commit} are committed, and clients may rely on them`);
  }
  if (!yes) return notDone(err);
  const store = await openFileStore({ directory, vfs, ...(provider && { keyProvider: provider }) });
  try {
    const lowered =
      hardState && commit > index ? { ...hardState, commit: logIndex(index) } : undefined;
    await store.append({ entries: [kept], hardState: lowered, sync: true });
  } finally {
    await store.close();
  }
  out("done");
  return 0;
}

interface SegmentPosition {
  readonly name: string;
  readonly offset: number;
}

async function truncateFile(
  args: RaftLogArguments,
  deps: RaftLogDependencies,
  cut: SegmentPosition,
): Promise<number> {
  const { directory, yes } = args;
  const { vfs, out, err } = deps;
  const unlock = await vfs.lock(directory);
  try {
    const place = await openLogLocation(args, deps);
    const records = await readIntactRecords(place);
    const kept = records.filter((record) => isBefore(record, cut));
    checkCut(records, cut);
    const files = (await vfs.list(directory)).map(classify);
    const keepsSegment = cut.offset > SEGMENT_HEADER_BYTES;
    const dropped = files
      .filter(
        ({ type, name }) =>
          type === "segment" && (keepsSegment ? name > cut.name : name >= cut.name),
      )
      .map(({ name }) => name)
      .sort()
      .reverse();
    out(`keeps ${kept.length} records, up to entry ${lastEntryOf(kept)}`);
    out(
      `deletes ${records.length - kept.length} intact records, and all unreadable data after them`,
    );
    for (const name of dropped) out(`deletes ${name}`);
    if (!yes) return notDone(err);
    // Newest first, so that the remaining segments have no gap at any time.
    for (const name of dropped) {
      await vfs.remove(join(directory, name));
      await vfs.syncDirectory(directory);
    }
    if (keepsSegment) {
      await withFile(vfs.open(join(directory, cut.name), "update"), async (file) => {
        await fillWithZeros(file, cut.offset, await file.size());
        await file.sync();
      });
    }
    await recover(place);
    out("done: the log is valid");
    return 0;
  } finally {
    await unlock();
  }
}

async function readIntactRecords(place: LogLocation): Promise<readonly WalkedRecord[]> {
  const records: WalkedRecord[] = [];
  await recover(place, (walked) => records.push(walked)).catch((error: unknown) => {
    if (!isRaftStoreError(error) || error.code !== "corrupt") throw error;
  });
  return records;
}

function isBefore({ segment, offset }: WalkedRecord, cut: SegmentPosition): boolean {
  return segment.name < cut.name || (segment.name === cut.name && offset < cut.offset);
}

// Checks that the truncation point is at the boundary of an intact record and leaves at least one
// record.
function checkCut(records: readonly WalkedRecord[], cut: SegmentPosition): void {
  const inFile = records.filter(({ segment }) => segment.name === cut.name);
  const places = [
    SEGMENT_HEADER_BYTES,
    ...inFile.flatMap(({ offset, record }) => [offset, record.end]),
  ];
  if (!places.includes(cut.offset)) {
    const below = Math.max(...places.filter((place) => place < cut.offset), 0);
    throw new UsageError(
      `${cut.offset} is not the boundary of an intact record; the last boundary before it is ${below}`,
    );
  }
  if (!records.some((record) => isBefore(record, cut))) {
    throw new UsageError(
      "nothing would remain; delete the directory and add the member with a new id instead",
    );
  }
}

function lastEntryOf(records: readonly WalkedRecord[]): string {
  const items = records.flatMap((record) => record.items);
  return String(items.findLast(isEntry)?.index ?? "none");
}

function notDone(err: (line: string) => void): number {
  err("raft-log: nothing was changed. Copy the directory, then repeat the command with --yes");
  return NOT_DONE;
}
