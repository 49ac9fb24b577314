// Checks that writers make to explain a refusal. All members repeat those that can race.
import { isCount } from "../../helpers/values.ts";
import { StoreError } from "../../core/errors.ts";
import { wrongArgument } from "../arguments.ts";
import type { Entry } from "../formats.ts";
import { LEASE_OBJECTS_MAX, LEASE_TTL_MS_MAX, LEASE_TTL_MS_MIN, LEASES_MAX } from "../limits.ts";
import type { Rows } from "../view.ts";
import type { Grant, LeaseSpec } from "./commands.ts";
import { LEASE } from "./keys.ts";
import { countObjects, holderOf } from "./records.ts";

export function leaseIdOf(lease: unknown): number {
  const id: unknown = typeof lease === "number" ? lease : Reflect.get(Object(lease), "id");
  if (isCount(id)) return id;
  throw wrongArgument("the lease", "a lease or its id", lease);
}

export function checkTtl(ttlMs: number): void {
  if (isCount(ttlMs) && ttlMs >= LEASE_TTL_MS_MIN && ttlMs <= LEASE_TTL_MS_MAX) return;
  throw wrongArgument("ttlMs", `an integer from ${LEASE_TTL_MS_MIN} to ${LEASE_TTL_MS_MAX}`, ttlMs);
}

export function leaseEnded(id: number, how = "has expired or was revoked"): StoreError {
  return new StoreError("lease-ended", `lease ${id} ${how}`);
}

/** Names a lock or an election in errors. */
export function describeQueue({ lock = "", candidate }: LeaseSpec): string {
  return candidate === undefined ? `the lock ${lock}` : `${candidate.kind} ${candidate.id}`;
}

export function findGrantRefusal(rows: Rows, { spec, wait }: Grant): StoreError | undefined {
  if (rows.tables.of(LEASE).count() >= LEASES_MAX) {
    return new StoreError("too-large", `the store has ${LEASES_MAX} leases already; release some`);
  }
  const holder = holderOf(rows, spec);
  if (holder !== undefined) {
    return wait
      ? undefined
      : new StoreError("exists", `lease ${holder} holds ${describeQueue(spec)}`);
  }
  const taken = spec.candidate && rows.tables.of(spec.candidate.kind).get(spec.candidate.id);
  if (taken === undefined) return undefined;
  return new StoreError(
    "exists",
    `${describeQueue(spec)} is an ordinary object; delete it, or use another id for the election`,
  );
}

/** Returns an error if the changes would attach too many objects to a lease. */
export function findAttachRefusal(rows: Rows, { changes }: Entry): StoreError | undefined {
  if (!changes.some((change) => "lease" in change)) return undefined;
  const growth = new Map<number, number>();
  const count = (lease: number | null | undefined, step: number): void => {
    if (typeof lease === "number") growth.set(lease, (growth.get(lease) ?? 0) + step);
  };
  for (const change of changes) {
    const lease = "value" in change ? change.lease : null;
    if (lease === undefined) continue;
    count(lease, 1);
    count(rows.tables.of(change.kind).get(change.id)?.stored.lease, -1);
  }
  for (const [lease, added] of growth) {
    if (countObjects(rows, lease) + added <= LEASE_OBJECTS_MAX) continue;
    return new StoreError(
      "too-large",
      `lease ${lease} would have more than ${LEASE_OBJECTS_MAX} objects. Nothing was written. Use several leases`,
    );
  }
  return undefined;
}
