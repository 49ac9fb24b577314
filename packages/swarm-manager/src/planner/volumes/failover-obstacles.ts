import { hasEnded, type View, type Volume } from "@waggle/swarm-state";
import { whyNoFence } from "@waggle/swarm-state/internal";
import { IN_CLUSTER, isNeededForQuorum, LACKS_LEASES, offersLeases } from "../../rules/failover.ts";
import { namedNode } from "../../rules/format.ts";
import { clusterOfService } from "../clusters/lookup.ts";
import { wasAssigned } from "../task-predicates.ts";
import { allConsumersOf } from "./consumers.ts";

/**
 * Why a group of volumes cannot fail over safely to this node, with advice. These obstacles last
 * until a user changes something.
 */
export function setupBlocker(
  view: View,
  group: readonly Volume[],
  standbyId: string,
): string | undefined {
  const [{ nodeId, name }] = group as [Volume];
  const nameOf = (id: string): string => namedNode(view, id).name;
  const unable = [nodeId, standbyId].find((id) => !offersLeases(view.get("node", id)));
  if (unable !== undefined) return `Node ${nameOf(unable)} ${LACKS_LEASES}.`;
  if (isNeededForQuorum(view, nodeId)) {
    return `Without its node ${nameOf(nodeId)}, no leader would be left to fail over. Use three managers, or run \`swarm-node volume move ${name} WORKER\`.`;
  }
  if (isNeededForQuorum(view, standbyId)) {
    return `Node ${nameOf(standbyId)} has the copy, and the managers need it for their quorum, so its loss would stop the volume's tasks. Use three managers, or add a worker for the copy.`;
  }
  if (view.get("node", standbyId)?.spec.availability !== "active") {
    return `Node ${nameOf(standbyId)} has the copy, but takes no new tasks. Make it active.`;
  }
  return group.map((volume) => obstacleOfConsumers(view, volume)).find(Boolean);
}

function obstacleOfConsumers(view: View, { name, nodeId }: Volume): string | undefined {
  for (const task of view.listBy("task", "volume", name)) {
    if (task.nodeId !== nodeId || !wasAssigned(task) || hasEnded(task)) continue;
    const reason = whyNoFence(task.spec.container, (task.addresses ?? []).length > 0);
    if (reason !== undefined) {
      return `${task.service.name} mounts volume ${name} and ${reason}, so it cannot be fenced. Change that service.`;
    }
  }
  const member = allConsumersOf(view, name).find(({ service }) => clusterOfService(view, service));
  return member && `${member.service.name} ${IN_CLUSTER}`;
}
