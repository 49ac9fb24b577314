import type { NodeId } from "../ids.ts";

/** Result of an election or another vote of a quorum. */
export type VoteOutcome = "won" | "lost" | "pending";

/** How many of `count` voters make a majority. */
export function majorityOf(count: number): number {
  return Math.floor(count / 2) + 1;
}

/**
 * The largest index that a majority of `voters` has acknowledged. Infinity when there are no
 * voters, so that the empty half of a configuration never limits the other one.
 */
export function majorityIndex(
  voters: ReadonlySet<NodeId>,
  acknowledged: (id: NodeId) => number,
): number {
  if (voters.size === 0) return Infinity;
  const needed = majorityOf(voters.size);
  /** The `needed` largest indexes so far, descending. The last one is the result. */
  const largest: number[] = [];
  for (const id of voters) insertDescending(largest, acknowledged(id), needed);
  return largest[needed - 1] ?? 0;
}

/**
 * Inserts into a descending list of at most `countMax` numbers. Faster than sorting, because groups
 * are small.
 */
function insertDescending(list: number[], value: number, countMax: number): void {
  if (list.length < countMax) list.push(value);
  else if (value <= (list[countMax - 1] ?? 0)) return;
  let at = list.length - 1;
  for (; at > 0; at -= 1) {
    const before = list[at - 1] ?? 0;
    if (before >= value) break;
    list[at] = before;
  }
  list[at] = value;
}

/** Result of the votes so far. Without voters it is always `won`. */
export function majorityVote(
  voters: ReadonlySet<NodeId>,
  votes: ReadonlyMap<NodeId, boolean>,
): VoteOutcome {
  if (voters.size === 0) return "won";
  let granted = 0;
  let missing = 0;
  for (const id of voters) {
    const vote = votes.get(id);
    if (vote === undefined) missing += 1;
    else if (vote) granted += 1;
  }
  const needed = majorityOf(voters.size);
  if (granted >= needed) return "won";
  return granted + missing < needed ? "lost" : "pending";
}
