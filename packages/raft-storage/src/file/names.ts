import { logIndex, type SnapshotMetadata, term } from "@waggle/raft-core";

/** Type of a file in the store's directory, according to its name. */
export type NamedFile =
  | { readonly type: "segment"; readonly name: string; readonly sequence: number }
  | {
      readonly type: "snapshot";
      readonly name: string;
      readonly metadata: Pick<SnapshotMetadata, "index" | "term">;
    }
  | { readonly type: "temporary"; readonly name: string }
  | { readonly type: "foreign"; readonly name: string };

const SEGMENT = /^log-([0-9a-f]{16})\.wal$/;
const SNAPSHOT = /^snapshot-(00[01][0-9a-f]{13})-(00[01][0-9a-f]{13})\.snap$/;
const TEMPORARY = /^(?:log|snapshot)-[0-9a-z-]{1,64}\.tmp$/;

/** Name of the file with the data keys. */
export const KEYS_NAME = "KEYS";

/** Name of the file with the metadata. */
export const METADATA_NAME = "METADATA";

/** Returns the name of a segment. Names sort in the order of the sequence numbers. */
export function segmentName(sequence: number): string {
  return `log-${hex(sequence)}.wal`;
}

/** Returns the name of a snapshot file. */
export function snapshotName(metadata: { readonly index: number; readonly term: number }): string {
  return `snapshot-${hex(metadata.index)}-${hex(metadata.term)}.snap`;
}

/** Returns a name for an incomplete file. The next open deletes such files. */
export function temporaryName(kind: "log" | "snapshot", tag: string): string {
  return `${kind}-${tag}.tmp`;
}

export function classify(name: string): NamedFile {
  const sequence = SEGMENT.exec(name)?.[1];
  if (sequence !== undefined) {
    return { type: "segment", name, sequence: Number.parseInt(sequence, 16) };
  }
  const snapshot = SNAPSHOT.exec(name);
  if (snapshot !== null) return { type: "snapshot", name, metadata: metadataOf(snapshot) };
  if (TEMPORARY.test(name)) return { type: "temporary", name };
  return { type: "foreign", name };
}

function metadataOf(match: RegExpExecArray): Pick<SnapshotMetadata, "index" | "term"> {
  const [, index = "", termHex = ""] = match;
  return { index: logIndex(Number.parseInt(index, 16)), term: term(Number.parseInt(termHex, 16)) };
}

function hex(value: number): string {
  return value.toString(16).padStart(16, "0");
}
