import type { SnapshotMetadata } from "@waggle/raft-core";

/** How long to keep older snapshots. */
export interface SnapshotRetention {
  /** Maximum number of snapshots, including the newest. */
  readonly snapshotsMax: number;
  /** Maximum age of older snapshots. */
  readonly snapshotAgeMsMax: number;
}

/** A snapshot file. */
export interface SnapshotFile {
  readonly name: string;
  readonly metadata: Pick<SnapshotMetadata, "index" | "term">;
  /** Milliseconds since 1970; undefined if the file has no valid time. */
  readonly takenAtMs: number | undefined;
  /** Id of the data key, if encrypted. */
  readonly keyId?: number | undefined;
}

/** Returns the snapshots that can be deleted; never the newest, which is last. */
export function expiredSnapshots(
  files: readonly SnapshotFile[],
  { snapshotsMax, snapshotAgeMsMax }: SnapshotRetention,
  nowMs: number,
): readonly SnapshotFile[] {
  return files
    .slice(0, -1)
    .filter(
      ({ takenAtMs }, at) =>
        files.length - at > snapshotsMax || nowMs - (takenAtMs ?? nowMs) > snapshotAgeMsMax,
    );
}
