// The log entries of leases. Unlike transactions they have no read set: each member decides their
// outcome from its state.
import { isCount } from "../../helpers/values.ts";
import { isPlain } from "../../helpers/schema/schema.ts";
import type { StoredObject } from "../kinds.ts";

/** What a lease is granted for. */
export interface LeaseSpec {
  readonly ttlMs: number;
  /** The name of a lock. */
  readonly lock?: string;
  /** The object of an election, which is written when this lease wins. */
  readonly candidate?: Pick<StoredObject, "kind" | "id" | "format" | "value">;
  /** Whether winning counts as a renewal, because automatic renewals end there. */
  readonly renewsOnWin?: boolean;
  /** Lets the requester recognize its lease; see `requests.ts`. Other members only store it. */
  readonly request?: string;
}

/** Creates a lease, whose id is the index of the entry. */
export interface Grant {
  readonly type: "grant";
  readonly spec: LeaseSpec;
  /** Whether the lease may queue behind another holder. */
  readonly wait: boolean;
}

export interface Renew {
  readonly type: "renew";
  readonly ids: readonly number[];
  /** The least time to live from now on. */
  readonly ttlMs: number;
}

/** Advances the lease clock; see `timekeeper.ts`. */
export interface Tick {
  readonly type: "tick";
  /** The index of the tick before. If another has followed that, this one is ignored. */
  readonly previous: number;
  readonly elapsedMs: number;
  /** The last entry that the sender had applied when it read its clock. */
  readonly base: number;
  /** The leases to expire, unless they were renewed in the meantime. */
  readonly ids: readonly number[];
}

export type LeaseCommand = Grant | Renew | Tick | { readonly type: "revoke"; readonly id: number };

/** A command in the log. `nowMs` only dates the objects that it writes. */
export type LeaseEntry = LeaseCommand & { readonly nowMs: number };

export function isLeaseEntry(entry: unknown): entry is LeaseEntry {
  if (!isPlain(entry) || !Number.isFinite(entry["nowMs"])) return false;
  const { type, spec, id, ids, ttlMs, previous, elapsedMs, base } = entry;
  if (type === "grant") return isPlain(spec) && isCount(spec["ttlMs"]);
  if (type === "revoke") return isCount(id);
  if (!Array.isArray(ids) || !ids.every(isCount)) return false;
  if (type === "renew") return isCount(ttlMs);
  return type === "tick" && [previous, elapsedMs, base].every(isCount);
}
