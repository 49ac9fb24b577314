import type { ConfState, NodeId } from "@waggle/raft-core";
import type { StateCheckStatus, StateDifference } from "../../state-machine.ts";
import { membersOf, quorumOf } from "../base/members.ts";
import type { IndexedHash } from "../apply/state-hashes.ts";

/** The hashes with one index and one scheme. */
interface Round {
  readonly index: number;
  readonly hashes: Map<NodeId, string>;
}

/**
 * Updates the last result with the members' recent hashes. A member counts as diverged until a
 * hash clears it or it leaves the group, so an outage or an election does not end the alarm.
 */
export function compareStates(
  before: StateCheckStatus,
  recent: ReadonlyMap<NodeId, readonly IndexedHash[]>,
  confState: ConfState,
): StateCheckStatus {
  const members = membersOf(confState);
  let { agreedIndex, difference } = before;
  if (difference !== undefined) {
    const remaining = difference.members.filter((id) => members.has(id));
    const isOver = remaining.length < (difference.hasMajority ? 1 : 2);
    difference = isOver ? undefined : { ...difference, members: remaining };
  }
  for (const round of roundsOf(recent, members)) {
    const { index, hashes } = round;
    if (hashes.size === members.size && isUnanimous(round)) {
      agreedIndex = Math.max(agreedIndex ?? 0, index);
    }
    // A member that replays its log must not be cleared by a state from before the difference.
    if (index >= (difference?.index ?? 0)) {
      difference = updateDifference(difference, round, confState.voters);
    }
  }
  return { agreedIndex, difference };
}

/** Whether two state differences name the same members and agree on `hasMajority`. */
export function isSameDifference(
  a: StateDifference | undefined,
  b: StateDifference | undefined,
): boolean {
  return a?.hasMajority === b?.hasMajority && a?.members.join() === b?.members.join();
}

function updateDifference(
  before: StateDifference | undefined,
  round: Round,
  voters: readonly NodeId[],
): StateDifference | undefined {
  const { index, hashes } = round;
  const differenceOf = (ids: readonly NodeId[], hasMajority: boolean): StateDifference => {
    const found = { index, members: ids.toSorted((a, b) => a - b), hasMajority };
    return before !== undefined && isSameDifference(before, found) ? before : found;
  };
  const present = [...hashes.keys()];
  const absent = before?.members.filter((id) => !hashes.has(id)) ?? [];
  const wasDecided = before?.hasMajority === true;
  const majority = majorityOf(round, voters);
  if (majority !== undefined) {
    const outvoted = present.filter((id) => hashes.get(id) !== majority);
    if (wasDecided) outvoted.push(...absent);
    if (outvoted.length > 0) return differenceOf(outvoted, true);
    return absent.length > 0 ? before : undefined;
  }
  if (wasDecided || absent.length > 0) return before;
  return isUnanimous(round) ? undefined : differenceOf(present, false);
}

/** The hash that more than half of all voters have. */
function majorityOf({ hashes }: Round, voters: readonly NodeId[]): string | undefined {
  const votes = voters.flatMap((id) => hashes.get(id) ?? []);
  const quorum = quorumOf(voters.length);
  return votes.find((hash) => votes.filter((other) => other === hash).length >= quorum);
}

function isUnanimous({ hashes }: Round): boolean {
  return new Set(hashes.values()).size === 1;
}

/** The rounds with at least two members, oldest first. */
function roundsOf(
  recent: ReadonlyMap<NodeId, readonly IndexedHash[]>,
  members: Iterable<NodeId>,
): Round[] {
  const rounds = new Map<string, Round>();
  for (const id of members) {
    for (const { index, scheme, hash } of recent.get(id) ?? []) {
      const key = `${index} ${scheme}`;
      rounds.getOrInsert(key, { index, hashes: new Map() }).hashes.set(id, hash);
    }
  }
  const shared = [...rounds.values()].filter(({ hashes }) => hashes.size > 1);
  return shared.sort((a, b) => a.index - b.index);
}
