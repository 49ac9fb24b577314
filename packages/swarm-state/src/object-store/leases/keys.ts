// The keys under which tables find the objects of a lease, and the leases of a queue.
import { indexEntry } from "../../core/table.ts";
import type { StoredObject } from "../kinds.ts";
import type { LeaseSpec } from "./commands.ts";

/** The internal kind of leases. */
export const LEASE = "$lease";

/** The reserved index. No user's index has this name. */
export const INDEX = "";

/** The index entry of an object that belongs to a lease, or of a lease that is in a queue. */
export function leaseEntryOf({ kind, value, lease }: StoredObject): string | undefined {
  if (lease !== undefined) return indexEntry(INDEX, ownerKey(lease));
  const queue = kind === LEASE ? queueOf(value as LeaseSpec) : undefined;
  return queue && indexEntry(INDEX, queue);
}

export function queueOf({ lock, candidate }: LeaseSpec): string | undefined {
  if (lock !== undefined) return `lock/${lock}`;
  return candidate && `election/${candidate.kind}/${candidate.id}`;
}

export function ownerKey(lease: number): string {
  return `lease/${lease}`;
}
