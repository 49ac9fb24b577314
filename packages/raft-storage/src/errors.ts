import type { LogIndex } from "@waggle/raft-core";

/**
 * Codes of {@link RaftStoreError}.
 *
 * | code | cause | state afterwards | retry |
 * |---|---|---|---|
 * | `disk-full` | the disk or its quota is full, or an earlier queued append failed for this reason | unchanged | when there is space |
 * | `failed` | a write or sync failed | unknown for calls in flight; the store rejects all further calls | no: open the store again |
 * | `closed` | called after `close()`, or `close()` interrupted a snapshot | unchanged | no |
 * | `gap` | the entries do not follow the log, or an earlier queued append failed | unchanged | with the right entries |
 * | `compacted` | the newest snapshot covers the entries, or does not cover the compaction | unchanged | no |
 * | `stale-snapshot` | a newer snapshot is already stored | unchanged | no |
 * | `too-large` | a batch, entry or member list exceeds its limit | unchanged | split it |
 * | `corrupt` | data on disk is damaged | unchanged | no: replace the member by one with a new id and an empty store |
 * | `log-lost` | the log is missing, or ends before the point in `witnessFile` | unchanged | with the complete log; otherwise as for `corrupt` |
 * | `locked` | another store has the directory open | unchanged | when that store is closed |
 * | `wrong-key` | the key is missing, or does not decrypt the data | unchanged | with the right key |
 * | `not-staged` | the snapshot to install was not received completely | unchanged | when it was |
 * | `superseded` | another staged snapshot was started | unchanged | with the newer stage |
 * | `checksum` | the received snapshot differs from the one that was sent | the staged snapshot is deleted | from the beginning |
 * | `snapshot-source` | the source of the snapshot's chunks threw an error (see `cause`), or gave a chunk that is not a `Uint8Array` or changed while it was written | the incomplete file is deleted | with a new source |
 * | `invalid-argument` | the caller | unchanged | no |
 */
export type RaftStoreErrorCode =
  | "disk-full"
  | "failed"
  | "closed"
  | "gap"
  | "compacted"
  | "stale-snapshot"
  | "too-large"
  | "corrupt"
  | "log-lost"
  | "locked"
  | "wrong-key"
  | "not-staged"
  | "superseded"
  | "checksum"
  | "snapshot-source"
  | "invalid-argument";

/** The part of a log that was intact before the damage. */
export interface IntactPart {
  /** Number of intact segments. */
  readonly segments: number;
  /** Number of intact records, including those in the damaged segment. */
  readonly records: number;
  /** First and last index of the intact entries; undefined without entries. */
  readonly entries: { readonly first: LogIndex; readonly last: LogIndex } | undefined;
}

/** Additional fields of a {@link RaftStoreError}. */
export interface RaftStoreErrorDetails {
  /** The affected file, if known: for `corrupt`, `locked`, `failed` and `disk-full`. */
  readonly file?: string;
  /** Offset in the file, in bytes. */
  readonly offset?: number;
  /** What was intact before the damage; for `corrupt` at open. */
  readonly intact?: IntactPart | undefined;
  /** The original error. */
  readonly cause?: unknown;
}

const brand = Symbol.for("@waggle/raft-storage.RaftStoreError");

/** The error class of this package. {@link RaftStoreErrorCode} describes the codes. */
export class RaftStoreError extends Error {
  override readonly name = "RaftStoreError";
  readonly code: RaftStoreErrorCode;
  readonly file: string | undefined;
  readonly offset: number | undefined;
  readonly intact: IntactPart | undefined;

  constructor(code: RaftStoreErrorCode, message: string, details: RaftStoreErrorDetails = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.code = code;
    this.file = details.file;
    this.offset = details.offset;
    this.intact = details.intact;
    Object.defineProperty(this, brand, { value: true });
  }
}

/** Returns true for a {@link RaftStoreError}, including one from another copy of this package. */
export function isRaftStoreError(value: unknown): value is RaftStoreError {
  return typeof value === "object" && value !== null && Reflect.get(value, brand) === true;
}

/** The error for damaged data at a position. */
export function corrupt(file: string, offset: number, message: string): RaftStoreError {
  return new RaftStoreError("corrupt", `${file} at ${offset}: ${message}`, { file, offset });
}

export function invalid(message: string): RaftStoreError {
  return new RaftStoreError("invalid-argument", message);
}

/** The error for a missing or wrong key. */
export function wrongKey(file: string, message: string, cause?: unknown): RaftStoreError {
  return new RaftStoreError("wrong-key", `${file}: ${message}`, { file, cause });
}
