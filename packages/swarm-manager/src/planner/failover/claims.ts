import type { Task, View, Volume } from "@waggle/swarm-state";
import type { VolumeUser } from "@waggle/swarm-state/internal";
import { hasFence, isBeingReplaced } from "../../rules/failover.ts";
import { dependsOnLoad } from "../node-filters.ts";
import { countTask, emptyUsage, hasEnough } from "../node-usage.ts";
import { isActive, isLive } from "../task-predicates.ts";
import { consumersOf, pinnedVolumesOf } from "../volumes/pins.ts";
import { serversOf, standInFor } from "./stand-ins.ts";

/**
 * The room that the scheduler keeps free for the tasks of volumes with a standby, as stand-ins.
 * Such a task can run on only one node, so the tasks that a failure displaces must not take its
 * place there.
 */
export function claimedRoom(view: View): Task[] {
  const volumes = [...view.listBy("volume", "state", "standby")].filter(
    (volume) =>
      destinationOf(view, volume) !== undefined ||
      consumersOf(view, volume.name).some((task) => isLive(task) && !isActive(task)),
  );
  return serversOf(view, volumes).flatMap((task) => {
    const [volume] = pinnedVolumesOf(view, task);
    if (volume === undefined) return [];
    // A task that has used up its restarts needs no room, unless a failover starts it again.
    const nodeIds = new Set([isLive(task) && volume.nodeId, destinationOf(view, volume)]);
    return [...nodeIds].flatMap((nodeId) => {
      const node = nodeId ? view.get("node", nodeId) : undefined;
      if (node === undefined || (task.nodeId === node.id && isActive(task))) return [];
      const next = standInFor(view, task, node);
      const usage = emptyUsage();
      countTask(usage, next, 1);
      // A task that can never fit must not block the node.
      return dependsOnLoad(next) && hasEnough(node, usage) ? next : [];
    });
  });
}

/** Whether the task may use the room that is kept free. */
export function isClaimant(view: View, task: VolumeUser): boolean {
  return pinnedVolumesOf(view, task).some(({ standby }) => standby !== undefined);
}

/** The node to which the volume moves, or is about to fail over. */
function destinationOf(view: View, volume: Volume): string | undefined {
  const { nodeId, move, standby } = volume;
  const isAway = view.get("node", nodeId)?.status.state !== "ready";
  const mayFailOver = isAway && hasFence(volume) && !isBeingReplaced(volume);
  return mayFailOver ? standby?.lease?.standbyId : move?.toNodeId;
}
