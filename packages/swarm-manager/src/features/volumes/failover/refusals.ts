import type { View, Volume } from "@waggle/swarm-state";
import { blockOf, isScaledToZero } from "@waggle/swarm-state/internal";
import { isAvailable, isReplacementDeferred } from "../../../planner/task-predicates.ts";
import { allConsumersOf } from "../../../planner/volumes/consumers.ts";
import { setupBlocker } from "../../../planner/volumes/failover-obstacles.ts";
import { durationText } from "../../../rules/format.ts";
import { usableCopyOf } from "../../../rules/standby.ts";
import { nodeStateText } from "../../../rules/volume-advice.ts";
import { exactTimeText } from "../../../rules/exact-time.ts";

/**
 * Why the volumes of a lost node must not fail over by themselves now.
 * @param heardAtMs The latest time at which that node may have been heard from.
 */
export function failoverBlocker(
  view: View,
  group: readonly Volume[],
  heardAtMs: number,
): string | undefined {
  const [{ nodeId, standby }] = group as [Volume];
  const standbyId = standby?.lease?.standbyId ?? "";
  const [home, target] = [view.get("node", nodeId), view.get("node", standbyId)];
  if (home === undefined || home.spec.availability === "drain") {
    return "Its node was taken out of service on purpose.";
  }
  if (isReplacementDeferred(home)) {
    return "Many nodes have failed or are slow, so the leader waits for them.";
  }
  if (target === undefined || !isAvailable(target)) {
    return `Its copy is on ${nodeStateText(view, standbyId)}, which must be ready and active.`;
  }
  if (!group.some(({ name }) => isNeeded(view, name))) return "Its services have no replicas.";
  return (
    group.map((volume) => copyBlocker(view, volume, standbyId, heardAtMs)).find(Boolean) ??
    setupBlocker(view, group, standbyId)
  );
}

function isNeeded(view: View, name: string): boolean {
  return allConsumersOf(view, name).some(({ serviceId }) => {
    const service = view.get("service", serviceId);
    return service !== undefined && !isScaledToZero(service);
  });
}

function copyBlocker(
  view: View,
  volume: Volume,
  standbyId: string,
  heardAtMs: number,
): string | undefined {
  const { name, sinceMs, standby } = volume;
  const copy = usableCopyOf(view, volume);
  const maxAgeMs = standby?.settings?.failover?.maxAgeMs;
  if (maxAgeMs === undefined) return "Automatic failover was turned off.";
  if (copy?.nodeId !== standbyId || copy.source?.sinceMs !== sinceMs || blockOf(volume)) {
    return `There is no copy of the current data of volume ${name}.`;
  }
  if (copy.isDamaged === true) return "Its copy is damaged.";
  if (heardAtMs - copy.atMs <= maxAgeMs) return undefined;
  return `Its copy is from ${exactTimeText(copy.atMs)}, and older than the ${durationText(maxAgeMs)} that \`max_age\` allows.`;
}
