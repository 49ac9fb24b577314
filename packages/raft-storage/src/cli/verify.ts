import { recover, type RecoveredLog } from "../file/recovery.ts";
import type { RaftLogArguments, RaftLogDependencies } from "./command.ts";
import { openLogLocation } from "./key-file.ts";
import { openSnapshotFile } from "../file/snapshot/read.ts";

/** Reads the whole store and verifies its integrity. @throws RaftStoreError `corrupt`. */
export async function verify(args: RaftLogArguments, deps: RaftLogDependencies): Promise<number> {
  const { directory, json } = args;
  const { out } = deps;
  const location = await openLogLocation(args, deps);
  let records = 0;
  const recovered = await recover(location, () => (records += 1));
  const snapshots = [];
  for (const { name, metadata } of recovered.snapshots) {
    const reader = await openSnapshotFile(location, metadata);
    try {
      let bytes = 0;
      for await (const chunk of reader.chunks()) bytes += chunk.byteLength;
      snapshots.push({ name, index: metadata.index, term: metadata.term, bytes });
    } finally {
      await reader.close();
    }
  }
  const summary = { ...summaryOf(directory, recovered), records, snapshots };
  if (json) out(JSON.stringify(summary));
  else for (const line of formatSummary(summary)) out(line);
  return 0;
}

function summaryOf(directory: string, { state, segments, torn, obsolete }: RecoveredLog) {
  return {
    directory,
    segments: segments.length,
    entries: state.entries.length,
    firstIndex: state.entries[0]?.index,
    lastIndex: state.entries.at(-1)?.index,
    hardState: state.hardState,
    torn,
    obsolete,
  };
}

function formatSummary(
  summary: ReturnType<typeof summaryOf> & {
    readonly records: number;
    readonly snapshots: readonly {
      readonly index: number;
      readonly term: number;
      readonly bytes: number;
    }[];
  },
): readonly string[] {
  const { segments, records, entries, hardState, torn, obsolete, snapshots } = summary;
  const range =
    entries === 0 ? "no entries" : `entries ${summary.firstIndex} to ${summary.lastIndex}`;
  const lines = [`valid: ${segments} segments, ${records} records, ${range}`];
  if (hardState !== undefined) {
    const { term, vote, commit } = hardState;
    lines.push(`hard state: term ${term}, vote ${vote}, commit ${commit}`);
  }
  for (const { index, term, bytes } of snapshots) {
    lines.push(`snapshot ${index}: term ${term}, ${bytes} bytes, valid`);
  }
  if (torn !== undefined) {
    lines.push(
      `incomplete write at offset ${torn.offset} of ${torn.file}: the next open removes it`,
    );
  }
  for (const name of obsolete) lines.push(`unused file ${name}: the next open deletes it`);
  return lines;
}
