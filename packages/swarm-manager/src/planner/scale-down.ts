import type { Replica } from "./replicas.ts";
import { hasOwnData } from "./volumes/own-data.ts";

/**
 * Sorts replicas by priority; scaling down removes the last ones. First one replica per node, then the second ones, and
 * so on, so that the remaining ones stay spread over the nodes. Among equals, running replicas and low slot numbers
 * come first. Replicas without a node or with two live tasks come last. If replicas have data of their own, only the slot
 * counts, as under Compose. `LiveReplicas` has the same order.
 */
export function orderForScaleDown(replicas: readonly Replica[]): Replica[] {
  if (replicas.some(({ live }) => live.some(hasOwnData)))
    return replicas.toSorted((a, b) => a.slot - b.slot);
  const ranked = replicas
    .map((replica) => ({ replica, running: isRunning(replica) ? 0 : 1 }))
    .sort((a, b) => a.running - b.running || a.replica.slot - b.replica.slot);
  const copies = new Map<string, number>();
  const ordinals = new Map<Replica, number>();
  for (const { replica } of ranked) {
    const nodeId = currentNodeOf(replica);
    if (nodeId === "") continue;
    const ordinal = copies.get(nodeId) ?? 0;
    copies.set(nodeId, ordinal + 1);
    ordinals.set(replica, ordinal);
  }
  const ordinalOf = (replica: Replica) => ordinals.get(replica) ?? Infinity;
  // Compare instead of subtract, because `Infinity - Infinity` is NaN.
  return ranked
    .sort((a, b) => {
      const [left, right] = [ordinalOf(a.replica), ordinalOf(b.replica)];
      if (left !== right) return left < right ? -1 : 1;
      return a.running - b.running || a.replica.slot - b.replica.slot;
    })
    .map(({ replica }) => replica);
}

function isRunning(replica: Replica): boolean {
  return replica.live.some((task) => task.status.state === "running");
}

function currentNodeOf(replica: Replica): string {
  if (replica.live.length > 1) return "";
  return replica.live[0]?.nodeId ?? replica.finished?.nodeId ?? "";
}
