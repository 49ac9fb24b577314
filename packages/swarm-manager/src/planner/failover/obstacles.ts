import { hasEnded, type Node, type View, type Volume } from "@waggle/swarm-state";
import { blockOf, isScaledToZero, type VolumeUser, whyNoFence } from "@waggle/swarm-state/internal";
import { exactTimeText } from "../../rules/exact-time.ts";
import { IN_CLUSTER, LACKS_LEASES, offersLeases, recentFailoverOf } from "../../rules/failover.ts";
import { durationText, namedNode, nodeNames } from "../../rules/format.ts";
import { quorumOf, SAFE_MANAGERS } from "../../rules/quorum.ts";
import { type FailoverObstacle, usableCopyOf } from "../../rules/standby.ts";
import { isNodeLost } from "../../rules/volume-advice.ts";
import { clusterOfService } from "../clusters/lookup.ts";
import { isReplacementDeferred, wasAssigned } from "../task-predicates.ts";
import { allConsumersOf, consistencyGroupOf } from "../volumes/consumers.ts";
import { createFailoverCache, type FailoverCache } from "./cache.ts";
import type { UsedVolumes } from "./room.ts";

/**
 * Why a failover of the volume would not bring its services back. The status, the lease, the alerts
 * and the decision all ask here.
 * @param lostAtMs When the volume's node was lost. For a node that runs, the current time.
 */
export function failoverObstacleOf(
  view: View,
  volume: Volume,
  lostAtMs: number,
  { consumers, room }: FailoverCache = createFailoverCache(view),
): FailoverObstacle | undefined {
  const group = consistencyGroupOf(view, volume, consumers);
  const users = group.flatMap(({ name }) => allConsumersOf(view, name, consumers));
  const created = group.filter((each) => each.isCreated || each === volume);
  const obstacle =
    obstacleOfUse(view, { volumes: group, users }, lostAtMs) ??
    created.map((each) => obstacleOfCopy(view, each, volume)).find(Boolean);
  const standby = view.get("node", usableCopyOf(view, volume)?.nodeId ?? "");
  if (obstacle !== undefined || standby === undefined) return obstacle;
  return (
    obstacleOfNodes(view, volume, standby) ??
    obstacleOfQuorum(view, volume, standby) ??
    obstacleOfAge(volume, lostAtMs) ??
    withCode("fence", group.map((each) => whyNoFenceFor(view, each)).find(Boolean)) ??
    obstacleOfCluster(view, users) ??
    withCode("room", room.whyNoStart({ volumes: group, users }, standby))
  );
}

function withCode(code: string, text: string | undefined): FailoverObstacle | undefined {
  return text === undefined ? undefined : { code, text };
}

function expected(code: string, text: string): FailoverObstacle {
  return { code, text, isExpected: true };
}

function obstacleOfUse(
  view: View,
  { volumes, users }: UsedVolumes,
  lostAtMs: number,
): FailoverObstacle | undefined {
  const [{ nodeId }] = volumes as [Volume];
  const home = view.get("node", nodeId);
  if (home === undefined || home.spec.availability === "drain") {
    return expected("drained", "Its node was taken out of service on purpose.");
  }
  if (isReplacementDeferred(home)) {
    return expected("held", "Many nodes have failed or are slow, so the leader waits for them.");
  }
  if (volumes.some((each) => recentFailoverOf(view, each, lostAtMs))) {
    return expected("failed-over", "It has failed over lately, and its old data still exist.");
  }
  const isNeeded = users.some(({ serviceId }) => {
    const service = view.get("service", serviceId);
    return service !== undefined && !isScaledToZero(service);
  });
  return isNeeded ? undefined : expected("unused", "Its services have no replicas.");
}

/** `asked` is the volume of the group whose copy store the failover would use. */
function obstacleOfCopy(view: View, volume: Volume, asked: Volume): FailoverObstacle | undefined {
  const { name, sinceMs, standby } = volume;
  if (standby?.settings !== undefined && standby.settings.failover === undefined) {
    return expected("off", "Automatic failover was turned off.");
  }
  const copy = usableCopyOf(view, volume);
  // The copy predates an operation that has begun to overwrite the volume.
  const isInDoubt = (blockOf(volume)?.type ?? "overwritten") !== "overwritten";
  const isCurrent =
    copy?.source?.sinceMs === sinceMs && copy.storeId === asked.standby?.copy?.storeId;
  if (!isCurrent || isInDoubt || standby?.settings === undefined) {
    const text = `No other node has a copy of the current data of volume ${name}.`;
    // Without a problem, the copy is being made.
    const cause = standby?.problem?.message;
    return cause ? { code: "no-copy", text: `${text} ${cause}` } : expected("no-copy", text);
  }
  return copy.isDamaged === true ? { code: "damaged", text: "Its copy is damaged." } : undefined;
}

function obstacleOfAge({ standby }: Volume, lostAtMs: number): FailoverObstacle | undefined {
  const { atMs = 0 } = standby?.copy ?? {};
  const { maxAgeMs = 0 } = standby?.settings?.failover ?? {};
  if (lostAtMs - atMs <= maxAgeMs) return undefined;
  const text = `Its copy is from ${exactTimeText(atMs)}, and older than the ${durationText(maxAgeMs)} that \`max_age\` allows.`;
  return { code: "age", text };
}

function obstacleOfNodes(
  view: View,
  { nodeId }: Volume,
  { id: standbyId, spec, status }: Node,
): FailoverObstacle | undefined {
  const nameOf = (id: string): string => namedNode(view, id).name;
  const subject = `Node ${nameOf(standbyId)} has the copy, but`;
  if (status.state !== "ready") {
    const state = status.state === "down" ? "down" : "not ready";
    return { code: "standby", text: `${subject} is ${state}. Start it, or repair its network.` };
  }
  if (spec.availability !== "active") {
    return { code: "standby", text: `${subject} takes no new tasks. Make it active.` };
  }
  const unable = [nodeId, standbyId].find((id) => !offersLeases(view.get("node", id)));
  return withCode("fence", unable && `Node ${nameOf(unable)} ${LACKS_LEASES}.`);
}

/** Once the volume's node is lost, a leader that asks shows that the quorum has survived it. */
function obstacleOfQuorum(
  view: View,
  { nodeId, name }: Volume,
  { id: standbyId }: Node,
): FailoverObstacle | undefined {
  if (isNodeLost(view, nodeId)) return undefined;
  const quorum = quorumOf(view);
  const needed = [nodeId, standbyId].find((id) => quorum.needs(id));
  if (needed === undefined) return undefined;
  const { managers, working } = quorum;
  const away = quorum.away.map(({ id }) => id);
  const node = namedNode(view, needed).name;
  const [text, alternative] =
    needed === nodeId
      ? [
          `Without its node ${node}, no leader would be left to fail over.`,
          `run \`swarm-node volume move ${name} WORKER\``,
        ]
      : [
          `Node ${node} has the copy, and the managers need it for their quorum, so its loss would stop the volume's tasks.`,
          "add a worker for the copy",
        ];
  const advice =
    away.length > 0 && managers.length >= SAFE_MANAGERS
      ? `Only ${working.length} of ${managers.length} managers work: start or replace ${nodeNames(view, away)}.`
      : `Use three managers, or ${alternative}.`;
  return { code: "managers", text: `${text} ${advice}` };
}

function whyNoFenceFor(view: View, { name, nodeId }: Volume): string | undefined {
  for (const task of view.listBy("task", "volume", name)) {
    if (task.nodeId !== nodeId || !wasAssigned(task) || hasEnded(task)) continue;
    const reason = whyNoFence(task.spec.container, (task.addresses ?? []).length > 0);
    if (reason !== undefined) {
      return `${task.service.name} mounts volume ${name} and ${reason}, so it cannot be fenced. Change that service.`;
    }
  }
  return undefined;
}

function obstacleOfCluster(view: View, users: readonly VolumeUser[]): FailoverObstacle | undefined {
  const member = users.find(({ service }) => clusterOfService(view, service));
  return member && { code: "cluster", text: `${member.service.name} ${IN_CLUSTER}` };
}
