import type { Task, View } from "@waggle/swarm-state";
import { claimedRoom, isClaimant } from "../failover/claims.ts";
import { dependsOnLoad } from "../node-filters.ts";
import type { UsageTable } from "./usage-table.ts";
import type { WaitingGroup } from "./waiting-group.ts";

/**
 * Yields the groups with their oldest tasks: first those of volumes with a standby. Before it
 * yields the others, it reserves the room that such volumes still need.
 */
export function* inPlacementOrder(
  { view, usage }: { readonly view: View; readonly usage: UsageTable },
  groups: readonly WaitingGroup[],
): Generator<{ readonly group: WaitingGroup; readonly sample: Task }> {
  const others: { group: WaitingGroup; sample: Task }[] = [];
  for (const group of groups) {
    const sample = group.oldest();
    if (sample === undefined) continue;
    if (isClaimant(view, sample)) yield { group, sample };
    else others.push({ group, sample });
  }
  if (others.some(({ sample }) => dependsOnLoad(sample))) {
    const isPlaced = ({ id, nodeId }: Task): boolean =>
      usage.planned.some((task) => task.id === id && task.nodeId === nodeId);
    for (const task of claimedRoom(view)) if (!isPlaced(task)) usage.reserve(task);
  }
  yield* others;
}
