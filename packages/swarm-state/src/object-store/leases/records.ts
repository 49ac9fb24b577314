// Leases are objects of internal kinds, so snapshots and state hashes cover them.
import { CursorIterable } from "../../core/cursor-iterable.ts";
import { indexEntry } from "../../core/table.ts";
import type { StoredObject } from "../kinds.ts";
import type { Put, Row } from "../row.ts";
import type { Rows } from "../view.ts";
import type { LeaseSpec } from "./commands.ts";

export const LEASE = "$lease";

/** The only object of its kind. Its value is the time of the lease clock, in milliseconds. */
export const CLOCK = { kind: "$clock", id: "leases" } as const;

/** The value of a lease's object. */
export interface LeaseRecord extends LeaseSpec {
  /** By the lease clock. Undefined from a grant or a renewal until the next tick. */
  readonly deadlineMs?: number | undefined;
}

/** The reserved index. No user's index has this name. */
const INDEX = "";

/** A number as text that sorts like it. */
export function sortable(count: number): string {
  return String(count).padStart(16, "0");
}

export function leaseRow({ tables }: Rows, id: number): Row | undefined {
  return tables.of(LEASE).get(sortable(id));
}

export function recordOf(row: Row): LeaseRecord {
  return row.stored.value as LeaseRecord;
}

export function putLease(id: number, record: LeaseRecord): Put {
  return { kind: LEASE, id: sortable(id), format: 1, value: record };
}

/** The lease clock, and the index of its last tick. Undefined until leases are first used. */
export function readClock({ tables }: Rows): { timeMs: number; index: number } | undefined {
  const row = tables.of(CLOCK.kind).get(CLOCK.id);
  return row && { timeMs: row.stored.value as number, index: row.version };
}

/** The index entry of an object that belongs to a lease, or of a lease that is in a queue. */
export function leaseEntryOf({ kind, value, lease }: StoredObject): string | undefined {
  if (lease !== undefined) return indexEntry(INDEX, ownerKey(lease));
  const queue = kind === LEASE ? queueOf(value as LeaseRecord) : undefined;
  return queue && indexEntry(INDEX, queue);
}

/** The name of a lease in its table. It sorts leases by deadline, after those that have none. */
export function scheduleKeyOf(row: Row): string | undefined {
  if (row.kind !== LEASE) return undefined;
  const { deadlineMs } = recordOf(row);
  return deadlineMs === undefined ? `-${sortable(row.version)}` : sortable(deadlineMs);
}

/** The leases whose deadline is `timeMs` or earlier. */
export function expiredLeases(rows: Rows, timeMs: number): Iterable<number> {
  return scheduled(rows, sortable(0), sortable(timeMs));
}

/** The leases that have no deadline, in the order of their renewals. */
export function leasesWithoutDeadline(rows: Rows): Iterable<number> {
  return scheduled(rows, "", `-${sortable(rows.index)}`);
}

function* scheduled({ tables }: Rows, after: string, last: string): Iterable<number> {
  const table = tables.of(LEASE);
  const keys = table.names();
  for (let key = keys.after(after); key !== undefined && key <= last; key = keys.after(key)) {
    const ids = table.named(key);
    for (let id = ids.after(""); id !== undefined; id = ids.after(id)) yield Number(id);
  }
}

/** The lease that holds the lock or leads the election of `spec`: the oldest one in its queue. */
export function holderOf({ tables }: Rows, spec: LeaseSpec): number | undefined {
  const queue = queueOf(spec);
  const first = queue && tables.of(LEASE).keyed(INDEX, queue).after("");
  return first === undefined ? undefined : Number(first);
}

function queueOf({ lock, candidate }: LeaseSpec): string | undefined {
  if (lock !== undefined) return `lock/${lock}`;
  return candidate && `election/${candidate.kind}/${candidate.id}`;
}

/** If this is the object of an election, returns the lease of the winner. */
export function winnerOf(rows: Rows, { kind, id, lease }: StoredObject): number | undefined {
  const row = lease === undefined ? undefined : leaseRow(rows, lease);
  const candidate = row && recordOf(row).candidate;
  return candidate?.kind === kind && candidate.id === id ? lease : undefined;
}

/** The objects of a lease, in the same order on all members. */
export function* objectsOf({ tables }: Rows, lease: number): Iterable<Row> {
  for (const kind of tables.kinds().sort()) {
    const table = tables.of(kind);
    yield* new CursorIterable<Row>(table, () => table.keyed(INDEX, ownerKey(lease)));
  }
}

export function countObjects({ tables }: Rows, lease: number): number {
  const key = ownerKey(lease);
  return tables.kinds().reduce((sum, kind) => sum + tables.of(kind).countKeyed(INDEX, key), 0);
}

function ownerKey(lease: number): string {
  return `lease/${lease}`;
}
