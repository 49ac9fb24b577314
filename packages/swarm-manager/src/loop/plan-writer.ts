import type { ObjectDraft, SwarmStore, Task, Transaction, Volume } from "@waggle/swarm-state";
import { chunksOf } from "../internal/chunks.ts";
import { isTooLarge, writeWithSplitting } from "../internal/write-with-splitting.ts";
import type { PlannedChange } from "../planner/planner.ts";
import { CHANGES_PER_TRANSACTION_MAX, TRANSACTIONS_IN_FLIGHT_MAX } from "./limits.ts";

type PlanStore = Pick<SwarmStore, "update">;
type Group = readonly PlannedChange[];

/**
 * Writes planned changes in transactions of limited size, and waits until they are applied. A group
 * is dropped completely if one of its objects has changed since the planner read it, if one of its
 * new addresses is in use, or if the service of a new task was removed.
 *
 * @returns the dropped changes.
 * @throws errors of `store.update`, after waiting for the transactions in flight. If the store
 *   refuses a single group, the others are still written, and its error is thrown at the end.
 */
export async function writePlan(
  store: PlanStore,
  changes: readonly PlannedChange[],
): Promise<readonly PlannedChange[]> {
  const outcome: UnwrittenGroups = { dropped: [], refusal: undefined };
  for (const batches of chunksOf(intoBatches(intoGroups(changes)), TRANSACTIONS_IN_FLIGHT_MAX)) {
    const results = await Promise.allSettled(
      batches

        .map((batch) => writeWithSplitting(batch, (part) => writeGroups(store, part, outcome))),
    );
    for (const result of results) if (result.status === "rejected") throw result.reason;
  }
  if (outcome.refusal !== undefined) throw outcome.refusal;
  return outcome.dropped;
}

/** Groups that were not written. */
interface UnwrittenGroups {
  readonly dropped: PlannedChange[];
  refusal: Error | undefined;
}

/** Combines consecutive changes with the same group name. */
function intoGroups(changes: readonly PlannedChange[]): Group[] {
  const groups: PlannedChange[][] = [];
  for (const change of changes) {
    const last = groups.at(-1);
    if (last?.[0]?.group === change.group) last.push(change);
    else groups.push([change]);
  }
  return groups;
}

function intoBatches(groups: readonly Group[]): Group[][] {
  const batches: Group[][] = [];
  let size = Infinity;
  for (const group of groups) {
    size += group.length;
    if (size > CHANGES_PER_TRANSACTION_MAX) {
      batches.push([]);
      size = group.length;
    }
    batches.at(-1)?.push(group);
  }
  return batches;
}

/** Writes the groups in one transaction. If the store refuses a group, tries again without it. */
async function writeGroups(
  store: PlanStore,
  groups: readonly Group[],
  outcome: UnwrittenGroups,
): Promise<void> {
  let accepted = groups;
  while (accepted.length > 0) {
    try {
      outcome.dropped.push(...(await store.update((tx) => applyGroups(tx, accepted))));
      return;
    } catch (error) {
      if (error instanceof GroupRefusal) {
        accepted = accepted.filter((group) => group !== error.group);
        if (isAddressConflict(error.cause)) outcome.dropped.push(...error.group);
        else outcome.refusal ??= error.cause;
      } else if (accepted.length === 1 && isTooLarge(error)) {
        outcome.refusal ??= error;
        return;
      } else throw error;
    }
  }
}

/** The store refused a change of `group`. Nothing of the transaction was written. */
class GroupRefusal extends Error {
  override readonly name = "GroupRefusal";
  override readonly cause: Error;
  readonly group: Group;

  constructor(group: Group, cause: unknown) {
    super("the store refused a planned change");
    this.cause = cause instanceof Error ? cause : new Error(String(cause));
    this.group = group;
  }
}

/**
 * Whether the error is an address conflict. Checks only the code, so that it works with any store.
 */
function isAddressConflict(error: Error): boolean {
  return "code" in error && error.code === "address-conflict";
}

/** Applies all groups that are still up to date; returns the changes of the others. */
function applyGroups(tx: Transaction, groups: readonly Group[]): readonly PlannedChange[] {
  const outdated: PlannedChange[] = [];
  for (const group of groups) {
    if (!group.every((change) => isCurrent(tx, change))) {
      outdated.push(...group);
      continue;
    }
    try {
      for (const change of group) applyChange(tx, change);
    } catch (error) {
      throw new GroupRefusal(group, error);
    }
  }
  return outdated;
}

function isCurrent(tx: Transaction, change: PlannedChange): boolean {
  const stored = tx.get(change.object.kind, change.object.id);
  const isAsRead =
    change.type === "create"
      ? stored === undefined && !hasLostService(tx, change.object)
      : stored?.version === change.object.version;
  return isAsRead && change.condition?.(tx) !== false;
}

function hasLostService(tx: Transaction, draft: ObjectDraft<Task | Volume>): boolean {
  return draft.kind === "task" && tx.get("service", draft.serviceId) === undefined;
}

function applyChange(tx: Transaction, { type, object }: PlannedChange): void {
  if (type === "create") tx.create(object);
  else if (type === "update") tx.update(object);
  else tx.delete(object.kind, object.id);
}
