// Gives each of many groups of tasks the last turn, without placing all others again for each.
import type { Task } from "@waggle/swarm-state";
import type { Displaced, Rehearsal, Steps } from "./rehearsal.ts";

/**
 * Up to this many groups, the other tasks keep their order in each trial. That work grows with the
 * square, so more groups are halved first.
 */
const ORDERED_GROUPS_MAX = 64;

export interface LastTurns {
  /** The tasks that compete for room, in the order in which they are placed. */
  readonly rivals: readonly Task[];
  readonly groupOf: (task: Task) => string | undefined;
  /** The groups that get a trial. A group need not have a task among the rivals. */
  readonly groups: ReadonlySet<string>;
  /** Runs when all rivals of other groups are placed. What it places is removed afterwards. */
  readonly tryLast: (group: string) => Steps<void>;
}

/** Runs `tryLast` for each group, and leaves the rehearsal as it was. */
export function* tryEachLast(rehearsal: Rehearsal, turns: LastTurns): Steps<void> {
  const { rivals, groupOf, groups, tryLast } = turns;

  function* placeAll(tasks: readonly Displaced[]): Steps<void> {
    for (const each of tasks) yield* rehearsal.place(each);
  }

  function* tryAfter(tasks: readonly Displaced[], group: string): Steps<void> {
    using _trial = rehearsal.trial();
    yield* placeAll(tasks);
    yield* tryLast(group);
  }

  /** `asked` is in the order of each group's first task, so trials share the tasks before it. */
  function* tryInOrder(tasks: readonly Displaced[], asked: readonly string[]): Steps<void> {
    using _trial = rehearsal.trial();
    let rest = tasks;
    for (const group of asked) {
      const isOther = ({ task }: Displaced): boolean => groupOf(task) !== group;
      const first = rest.findIndex((each) => !isOther(each));
      yield* placeAll(rest.slice(0, first));
      rest = rest.slice(first);
      yield* tryAfter(rest.filter(isOther), group);
    }
  }

  /** All trials of one half share the placement of the other half. */
  function* tryInHalves(tasks: readonly Displaced[], asked: readonly string[]): Steps<void> {
    if (asked.length <= ORDERED_GROUPS_MAX) return yield* tryInOrder(tasks, asked);
    const middle = asked.length >> 1;
    for (const half of [asked.slice(0, middle), asked.slice(middle)]) {
      const inHalf = new Set<string | undefined>(half);
      const isInHalf = ({ task }: Displaced): boolean => inHalf.has(groupOf(task));
      using _trial = rehearsal.trial();
      yield* placeAll(tasks.filter((each) => !isInHalf(each)));
      yield* tryInHalves(tasks.filter(isInHalf), half);
    }
  }

  const displaced = rivals.map((task) => rehearsal.displace(task));
  const competing = new Set(
    rivals.flatMap((task) => groupOf(task) ?? []).filter((each) => groups.has(each)),
  );
  yield* tryInHalves(displaced, [...competing]);
  if (competing.size === groups.size) return;
  using _trial = rehearsal.trial();
  yield* placeAll(displaced);
  for (const group of groups.difference(competing)) yield* tryAfter([], group);
}
