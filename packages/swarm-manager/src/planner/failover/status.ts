import type { View, Volume } from "@waggle/swarm-state";
import { isFailingOver } from "../../rules/failover.ts";
import { namedNode } from "../../rules/format.ts";
import { copyStatusOf } from "../../rules/standby.ts";
import type { FailoverObstacle, FailoverStatus, StandbyStatus } from "../../rules/standby.ts";
import { isNodeLost } from "../../rules/volume-advice.ts";
import { consistencyGroupOf } from "../volumes/consumers.ts";
import { createFailoverCache, type FailoverCache } from "./cache.ts";
import { failoverObstacleOf } from "./obstacles.ts";

/**
 * Returns a function that gives a volume's standby status, or `undefined` if the volume has no
 * standby copy, and needs none. It reads each service only once, so it is valid for one view.
 */
export function createStandbyReader(
  view: View,
  nowMs: number,
): (volume: Volume) => StandbyStatus | undefined {
  const cache = createFailoverCache(view);
  return (volume) => {
    const status = copyStatusOf(view, volume, nowMs);
    const failover = failoverStatusOf(view, volume, nowMs, cache);
    return status && failover ? { ...status, failover } : status;
  };
}

/** `undefined` if the volume does not ask for automatic failover. */
export function failoverStatusOf(
  view: View,
  volume: Volume,
  nowMs: number,
  cache: FailoverCache = createFailoverCache(view),
): FailoverStatus | undefined {
  if (volume.standby?.settings?.failover === undefined) return undefined;
  if (isFailingOver(view, volume)) return { state: "failing-over" };
  if (isNodeLost(view, volume.nodeId)) return { state: "not-armed", obstacle: refusalOf(volume) };
  const group = consistencyGroupOf(view, volume, cache.consumers);
  const obstacle =
    failoverObstacleOf(view, volume, nowMs, cache) ??
    obstacleOfLeases(view, volume, group) ??
    obstacleOfStack(view, volume, cache.room.strandedServiceOf(group));
  return obstacle === undefined ? { state: "armed" } : { state: "not-armed", obstacle };
}

/** Why the volume of a lost node stays. */
function refusalOf({ standby, failure, move }: Volume): FailoverObstacle {
  const { state = "offered", problem = "" } = standby?.lease ?? {};
  if (move !== undefined && problem === "") {
    return { code: "command", text: "A command is moving it.", isExpected: true };
  }
  if (state === "expired") {
    return { code: "lost", text: `The attempt has failed: ${failure ?? "it was cancelled"}.` };
  }
  const text = state === "offered" ? "Its node held no lease, and may still be writing." : problem;
  return { code: "lost", text };
}

function obstacleOfLeases(
  view: View,
  volume: Volume,
  group: readonly Volume[],
): FailoverObstacle | undefined {
  const leases = group.filter(({ isCreated }) => isCreated).map(({ standby }) => standby?.lease);
  if (leases.some((lease) => lease?.isLinkBroken === true)) {
    const text = `The leader does not reach its node ${namedNode(view, volume.nodeId).name}, so it gets no new copies. Run \`swarm-node doctor network\`.`;
    return { code: "link", text };
  }
  const problem = leases.find((lease) => lease?.problem)?.problem;
  if (problem !== undefined) return { code: "lease", text: problem };
  if (leases.every((lease) => lease?.state === "held")) return undefined;
  return { code: "no-lease", text: "Its node holds no lease yet.", isExpected: true };
}

/** The volume fails over all the same: whether the site can do without the service is not known. */
function obstacleOfStack(
  view: View,
  volume: Volume,
  service: string | undefined,
): FailoverObstacle | undefined {
  if (service === undefined) return undefined;
  const text = `The volume would fail over, but ${service} runs only on node ${namedNode(view, volume.nodeId).name}, and would fit on no other. Change its constraints, reservations or ports, or add a node.`;
  return { code: "stranded", text };
}
