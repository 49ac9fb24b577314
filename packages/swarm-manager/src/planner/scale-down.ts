import type { Replica } from "./replicas.ts";
import { hasOwnData } from "./volumes/own-data.ts";

/**
 * Sorts replicas by priority; scaling down removes the last ones. First one replica per node, then
 * the second ones, and so on, so that the remaining ones stay spread over the nodes. Among equals,
 * running replicas and low slot numbers come first. Replicas without a node or with two live tasks
 * come last. If replicas have data of their own, only the slot counts, as under Compose.
 * `LiveReplicas` has the same order.
 */
export function orderForScaleDown(replicas: readonly Replica[]): Replica[] {
  const bySlot = replicas.toSorted((a, b) => a.slot - b.slot);
  if (replicas.some(({ live }) => live.some(hasOwnData))) return bySlot;
  const ranked = [...bySlot.filter(isRunning), ...bySlot.filter((each) => !isRunning(each))];
  const copies = new Map<string, number>();
  const numbered = ranked.map((replica) => {
    const nodeId = currentNodeOf(replica);
    const ordinal = copies.get(nodeId) ?? 0;
    copies.set(nodeId, ordinal + 1);
    return { replica, ordinal: nodeId === "" ? replicas.length : ordinal };
  });
  // The sort is stable, so equal ordinals keep their rank.
  return numbered.sort((a, b) => a.ordinal - b.ordinal).map(({ replica }) => replica);
}

function isRunning(replica: Replica): boolean {
  return replica.live.some((task) => task.status.state === "running");
}

function currentNodeOf(replica: Replica): string {
  if (replica.live.length > 1) return "";
  return replica.live[0]?.nodeId ?? replica.finished?.nodeId ?? "";
}
