// Each lease is an object of an internal kind, whose value is its `LeaseSpec`.
import { CursorIterable } from "../../core/cursor-iterable.ts";
import type { StoredObject } from "../kinds.ts";
import type { Row } from "../row.ts";
import type { Rows } from "../view.ts";
import type { LeaseSpec } from "./commands.ts";
import { INDEX, LEASE, ownerKey, queueOf } from "./keys.ts";

/** The id of a lease's object. Older leases sort first. */
export function rowIdOf(lease: number): string {
  return String(lease).padStart(16, "0");
}

export function leaseRow({ tables }: Rows, id: number): Row | undefined {
  return tables.of(LEASE).get(rowIdOf(id));
}

export function specOf(row: Row): LeaseSpec {
  return row.stored.value as LeaseSpec;
}

/** The lease that holds the lock or leads the election of `spec`: the oldest one in its queue. */
export function holderOf({ tables }: Rows, spec: LeaseSpec): number | undefined {
  const queue = queueOf(spec);
  const first = queue && tables.of(LEASE).keyed(INDEX, queue).after("");
  return first === undefined ? undefined : Number(first);
}

/** The number of leases that hold or wait for the lock or the election of `spec`. */
export function queueLength({ tables }: Rows, spec: LeaseSpec): number {
  const queue = queueOf(spec);
  return queue === undefined ? 0 : tables.of(LEASE).countKeyed(INDEX, queue);
}

/** If this is the object of an election, returns the lease of the winner. */
export function winnerOf(rows: Rows, { kind, id, lease }: StoredObject): number | undefined {
  const row = lease === undefined ? undefined : leaseRow(rows, lease);
  const candidate = row && specOf(row).candidate;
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
