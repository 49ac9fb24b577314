import type { GenericResource, Node, Task, TaskSpec } from "@waggle/swarm-state";
import { addCount } from "../internal/maps.ts";

/**
 * Used units of generic resources on a node: in total by `KIND`, and of named units by `KIND=NAME`.
 */
export type UsedUnits = Map<string, number>;

/** Adds (`times` 1) or subtracts (-1) the units of a task. */
export function countUnits(used: UsedUnits, task: Task, times: 1 | -1): void {
  for (const { kind, count, names = [] } of task.genericResources ?? []) {
    addCount(used, kind, times * count);
    for (const name of names) addCount(used, unitKey(kind, name), times);
  }
}

/** The number of units that the node has of a kind, used ones included. */
export function unitsOf(node: Node, kind: string): number {
  return offeredBy(node, kind)?.count ?? 0;
}

/**
 * The free units of a kind, with their names if they have some. `count` is negative if too many are
 * used.
 */
export function freeUnits(node: Node, used: UsedUnits, kind: string): GenericResource {
  const { count = 0, names } = offeredBy(node, kind) ?? {};
  return {
    kind,
    count: count - (used.get(kind) ?? 0),
    names: names?.filter((name) => !used.has(unitKey(kind, name))),
  };
}

/**
 * Chooses units for a task that fits on the node, in the order in which the node lists them.
 * `undefined` if the task reserves none.
 */
export function claimUnits(
  node: Node,
  used: UsedUnits,
  { reservations: { generic } }: TaskSpec,
): readonly GenericResource[] | undefined {
  return generic?.map(({ kind, count }) => {
    const { names } = freeUnits(node, used, kind);
    return names === undefined ? { kind, count } : { kind, count, names: names.slice(0, count) };
  });
}

/** Whether the node has all used units. */
export function hasUnits(node: Node, used: UsedUnits): boolean {
  for (const [key, count] of used) {
    const at = key.indexOf("=");
    const isMissing =
      at < 0
        ? count > unitsOf(node, key)
        : offeredBy(node, key.slice(0, at))?.names?.includes(key.slice(at + 1)) !== true;
    if (isMissing) return false;
  }
  return true;
}

function offeredBy({ description }: Node, kind: string): GenericResource | undefined {
  return description?.resources.generic?.find((each) => each.kind === kind);
}

function unitKey(kind: string, name: string): string {
  return `${kind}=${name}`;
}
