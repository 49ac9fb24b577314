import { type Node, type View, volumeNamed } from "@waggle/swarm-state";
import type { VolumeUser } from "@waggle/swarm-state/internal";
import type { NodeFilter } from "../node-usage.ts";
import { meetsConstraints } from "../placement.ts";
import { isAvailable } from "../task-predicates.ts";
import { copiesOf, mayDiffer } from "./copies.ts";
import type { VolumePins } from "./pins.ts";

/** What an unpinned (released) volume has left on its former nodes. */
interface LeftCopies {
  /** The node of the copy that was in use last. */
  readonly latest: Node;
  readonly olderNodeIds: readonly string[];
}

/**
 * Finds the copies left on former nodes. Returns `undefined` unless the volume was unpinned, has no
 * new node yet, and a former node still has it.
 */
export function leftCopiesOf(pins: VolumePins, name: string): LeftCopies | undefined {
  const { nodeIds, copies } = pins.locationOf(name);
  return nodeIds.length > 0 || copies !== undefined ? undefined : formerCopiesOf(pins.view, name);
}

function formerCopiesOf(view: View, name: string): LeftCopies | undefined {
  const { nodeId, formerNodeIds = [] } = volumeNamed(view, name) ?? {};
  if (nodeId !== "") return undefined;
  const reported = copiesOf(view, name);
  const left = formerNodeIds.flatMap((id) => reported.filter(({ node }) => node.id === id));
  const latest = left.at(-1);
  if (latest === undefined) return undefined;
  const older = left.filter((copy) => mayDiffer([copy, latest]));
  return { latest: latest.node, olderNodeIds: older.map(({ node }) => node.id) };
}

/**
 * Filters nodes for an unpinned volume. Its next task goes to the data that were in use last, if it
 * can run there. Otherwise it starts empty, which unpinning permits. It never gets an older copy by
 * chance, because that would look like the right data.
 */
export function unpinnedVolumeFilters(
  pins: VolumePins,
  task: VolumeUser,
  name: string,
): NodeFilter[] {
  const left = leftCopiesOf(pins, name);
  if (left === undefined) return [];
  const { latest, olderNodeIds } = left;
  if (isAvailable(latest) && meetsConstraints(latest, task.spec)) {
    const explain = (nodes: string): string =>
      `the latest copy of volume ${name} is not on ${nodes}`;
    return [{ name: "volume", passes: ({ node }) => node.id === latest.id, explain }];
  }
  const explain = (nodes: string): string => `an older copy of volume ${name} is on ${nodes}`;
  return [{ name: "volume", passes: ({ node }) => !olderNodeIds.includes(node.id), explain }];
}
