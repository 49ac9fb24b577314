import type { Entry } from "./formats.ts";
import type { LeaseEntry } from "./leases/commands.ts";
import { winnerOf } from "./leases/records.ts";
import { findAttachRefusal } from "./leases/rules.ts";
import { LeaseTransition } from "./leases/transition.ts";
import type { RowChange } from "./row.ts";
import type { ObjectState } from "./state.ts";

/** What a log entry has changed. */
export interface Effects {
  readonly changes: readonly RowChange[];
  /** Set if the entry concerns leases; see `LeaseTransition.affected`. */
  readonly affected?: readonly number[];
}

/** Applies a decoded entry to the replicated state. Returns undefined if it conflicts. */
export function applyEntry(
  state: ObjectState,
  index: number,
  entry: Entry | LeaseEntry,
): Effects | undefined {
  if ("type" in entry) {
    const transition = new LeaseTransition(state, index, entry.nowMs);
    return transition.apply(entry) ? transition : undefined;
  }
  if (!state.conflicts.isCurrent(entry) || findAttachRefusal(state, entry) !== undefined) {
    state.commit(index, []);
    return undefined;
  }
  const changes = state.write(index, entry.changes, entry.nowMs);
  state.conflicts.note(index, entry);
  // Deleting the object of an election deposes its winner.
  const deposed: number[] = [];
  for (const { type, object } of changes) {
    const winner = type === "delete" ? winnerOf(state, object.stored) : undefined;
    if (winner !== undefined) deposed.push(winner);
  }
  if (deposed.length === 0) return { changes };
  const transition = new LeaseTransition(state, index, entry.nowMs);
  transition.end(deposed);
  return { changes: [...changes, ...transition.changes], affected: transition.affected };
}
