import { decodeUtf8, encodeUtf8 } from "../helpers/utf8.ts";
import { isCount, messageOf } from "../helpers/values.ts";
import type { Model } from "../core/model.ts";
import { StoreError } from "../core/errors.ts";
import { TRANSACTION_BYTES_MAX, TRANSACTION_CHANGES_MAX } from "../core/limits.ts";
import { PLAIN_VALUES_MAX } from "../helpers/limits.ts";
import { freezePlain } from "../helpers/schema/plain.ts";
import { fail, isPlain } from "../helpers/schema/schema.ts";
import type { ReadWriteSet, SavedConflicts } from "./conflicts.ts";
import type { StoredObject } from "./kinds.ts";
import { isLeaseEntry, type LeaseEntry, type LeaseSpec } from "./leases/commands.ts";
import { LEASE } from "./leases/keys.ts";
import { isSavedSchedule, type SavedSchedule } from "./leases/schedule.ts";
import type { Put, Row } from "./row.ts";

/**
 * An entry is "WGOS", a byte with the format, and the JSON of an {@link Entry} or a
 * {@link LeaseEntry} in UTF-8.
 */
const MAGIC = [0x57, 0x47, 0x4f, 0x53];
const HEADER_BYTES = MAGIC.length + 1;

/** The format of entries and snapshots that involve leases. All others have format 1. */
export const LEASE_FORMAT = 2;

/** A change without a value deletes the object. */
export type Change = Put | Pick<Put, "kind" | "id">;

/** A transaction in the log. */
export interface Entry extends ReadWriteSet {
  /** The attempt number, starting at 1. */
  readonly attempt: number;
  readonly nowMs: number;
  readonly changes: readonly Change[];
}

/** Throws StoreError `too-large`. */
export function encodeEntry(entry: Entry): Uint8Array {
  // The store's internal kinds, which start with `$`, do not count toward the limit.
  const { length } = entry.changes.filter(({ kind }) => !kind.startsWith("$"));
  checkSize(length, TRANSACTION_CHANGES_MAX, "changes");
  return encode(entry, entry.changes.some((change) => "lease" in change) ? LEASE_FORMAT : 1);
}

export function encodeLeaseEntry(entry: LeaseEntry): Uint8Array {
  return encode(entry, LEASE_FORMAT);
}

function encode(entry: object, format: number): Uint8Array {
  const data = encodeUtf8(JSON.stringify(entry), HEADER_BYTES);
  checkSize(data.length, TRANSACTION_BYTES_MAX, "bytes");
  data.set(MAGIC);
  data[MAGIC.length] = format;
  return data;
}

export function involvesLeases(data: Uint8Array): boolean {
  return data[MAGIC.length] === LEASE_FORMAT;
}

function checkSize(size: number, max: number, unit: string): void {
  if (size > max) {
    throw new StoreError("too-large", `the transaction has ${size} ${unit}, more than ${max}`);
  }
}

/** Returns undefined for data that no store has written. Throws StoreError `damaged`. */
export function decodeEntry(index: number, data: Uint8Array): Entry | LeaseEntry | undefined {
  if (MAGIC.some((byte, at) => data[at] !== byte)) return undefined;
  try {
    const format = data[MAGIC.length];
    if (format !== 1 && format !== LEASE_FORMAT) {
      fail("format", `at most ${LEASE_FORMAT}; update @waggle/swarm-state`);
    }
    const entry: unknown = JSON.parse(decodeUtf8(data, HEADER_BYTES) ?? fail("entry", "UTF-8"));
    if (format === LEASE_FORMAT && isLeaseEntry(entry)) {
      if (entry.type === "grant") freezePlain(entry.spec.candidate?.value, PLAIN_VALUES_MAX);
      return entry;
    }
    if (!isEntry(entry)) fail("entry", "a transaction");
    for (const change of entry.changes) {
      if ("value" in change) freezePlain(change.value, PLAIN_VALUES_MAX);
    }
    return entry;
  } catch (cause) {
    throw new StoreError("damaged", `log entry ${index} cannot be decoded (${messageOf(cause)})`, {
      cause,
    });
  }
}

/** The replicated state apart from the objects, in the header of a snapshot. */
export interface SavedPosition extends SavedConflicts {
  readonly leases: SavedSchedule | undefined;
}

/** Describes the user's objects to the core of the store. */
export function modelOf(decodeRow: (stored: StoredObject) => Row): Model<Row, SavedPosition> {
  return {
    kinds: [],
    sortsKeys: true,
    snapshotVersionMax: LEASE_FORMAT,
    entriesOf: (row) => row.entries,
    entriesToCompare: (before, after) => [before.entries, after.entries],
    replicatedOf: (row) => row.stored,
    createEncoder: () => (row) => JSON.stringify(row.stored),
    createDecoder: () => (object) => {
      if (!isChange(object) || !("value" in object)) fail("object", "a kind, an id and a value");
      // A lease wraps its candidate's value, which may already be nested as deeply as allowed.
      const { kind, value } = object;
      freezePlain(kind === LEASE ? (value as LeaseSpec).candidate?.value : value, PLAIN_VALUES_MAX);
      // The core checks the version and the times.
      return decodeRow(object as StoredObject);
    },
    readPosition({ changedAt, layout, layoutSince, leases }) {
      if (
        !Array.isArray(changedAt) ||
        !changedAt.every(isPair) ||
        !isCount(layout) ||
        !isCount(layoutSince) ||
        (leases !== undefined && !isSavedSchedule(leases))
      ) {
        fail("header", "a snapshot of an object store");
      }
      return { changedAt, layout, layoutSince, leases };
    },
  };
}

function isEntry(entry: unknown): entry is Entry {
  if (!isPlain(entry)) return false;
  const { base, layout, attempt, nowMs, reads, searched, writes, changes } = entry;
  return (
    [[base, layout, attempt], reads, searched, writes].every(areCounts) &&
    Number.isFinite(nowMs) &&
    Array.isArray(changes) &&
    changes.every(isChange)
  );
}

function isChange(change: unknown): change is Change {
  if (!isPlain(change)) return false;
  const { kind, id, format, value } = change;
  return (
    typeof kind === "string" && typeof id === "string" && (value === undefined || isCount(format))
  );
}

function areCounts(list: unknown): list is readonly number[] {
  return Array.isArray(list) && list.every(isCount);
}

function isPair(list: unknown): list is readonly [number, number] {
  return areCounts(list) && list.length === 2;
}
