// The leases in the state, and what they mean for each node.
import { volumeNamed } from "@waggle/swarm-state";
import type {
  HeldLeaseStatus,
  LeaseReport,
  LeaseUpdate,
  Transaction,
  View,
  Volume,
  VolumeLease,
} from "@waggle/swarm-state";
import { dataSourceOf } from "@waggle/swarm-state/internal";
import { deepEqual } from "../../../internal/deep-equal.ts";
import { consistencyGroupOf } from "../../../planner/volumes/consumers.ts";
import { setupBlocker } from "../../../planner/volumes/failover-obstacles.ts";
import { recentFailoverOf } from "../../../rules/failover.ts";
import { namedNode } from "../../../rules/format.ts";
import { usableCopyOf } from "../../../rules/standby.ts";
import { isNodeLost } from "../../../rules/volume-advice.ts";
import { MOVE_ERROR_CHARS_MAX } from "../limits.ts";
import { withStandby } from "../standby/fields.ts";

/** Whether the volume has a lease, or asks for one. */
export function concernsLeases({ standby }: Volume): boolean {
  return (standby?.lease ?? standby?.settings?.failover) !== undefined;
}

/** Whether a move gives the volume other data than those of its node, as a failover does. */
export function isBeingReplaced(volume: Volume): boolean {
  return volume.move !== undefined && dataSourceOf(volume)?.nodeId !== volume.nodeId;
}

/**
 * Whether a move must wait until the volume's lost node is fenced. Without the standby's node, that
 * cannot be proven, and the user's command decides.
 */
export function awaitsFence(view: View, { nodeId, standby }: Volume): boolean {
  const lease = standby?.lease;
  if (lease?.state !== "held" && lease?.state !== "revoked") return false;
  return isNodeLost(view, nodeId) && !isNodeLost(view, lease.standbyId);
}

export function writeLease(tx: Transaction, volume: Volume, lease: VolumeLease | undefined): void {
  if (!deepEqual(volume.standby?.lease, lease)) tx.update(withStandby(volume, { lease }));
}

/**
 * Offers, confirms and withdraws the leases of a node that has just reported. A silent node keeps
 * its leases, because a failover needs them.
 */
export function recordReport(
  tx: Transaction,
  nodeId: string,
  report: LeaseReport,
  newId: () => string,
): void {
  for (const volume of [...tx.listBy("volume", "node", nodeId)].filter(concernsLeases)) {
    const lease = volume.standby?.lease;
    const isOver = lease !== undefined && isRevoked(lease);
    if (isOver && isBeingReplaced(volume)) continue;
    const standbyId = report.stopping === "restart" ? undefined : standbyFor(tx, volume, tx.nowMs);
    if (standbyId === undefined) writeLease(tx, volume, undefined);
    else if (lease?.standbyId !== standbyId || isOver) {
      writeLease(tx, volume, { id: newId(), standbyId, state: "offered" });
    } else writeLease(tx, volume, confirmed(tx, lease, report));
  }
}

/** The node to which the volume could fail over now. Without one, a lease would only do harm. */
function standbyFor(view: View, volume: Volume, nowMs: number): string | undefined {
  const copy = usableCopyOf(view, volume);
  if (volume.standby?.settings?.failover === undefined || copy === undefined) return undefined;
  const group = consistencyGroupOf(view, volume);
  const isPossible =
    !isNodeLost(view, copy.nodeId) &&
    !group.some((each) => recentFailoverOf(view, each, nowMs)) &&
    setupBlocker(view, group, copy.nodeId) === undefined;
  return isPossible ? copy.nodeId : undefined;
}

function confirmed(view: View, lease: VolumeLease, { held, error }: LeaseReport): VolumeLease {
  const status = held.find(({ id }) => id === lease.id);
  const state = status?.isEnforced === true ? "held" : "offered";
  let problem: string | undefined;
  if (error !== undefined) {
    problem = `Its node cannot store or enforce the lease: ${error.slice(0, MOVE_ERROR_CHARS_MAX)}. Check its disk, and that its kernel has nftables for bridges.`;
  } else if (status?.reachesStandby === false) {
    problem = `Its node does not reach node ${namedNode(view, lease.standbyId).name}, so a loss of the managers would stop its tasks. Run \`swarm-node doctor network\`.`;
  }
  return { ...lease, state, problem };
}

/** The response to a node's report. A quorum must have confirmed `view` after that report. */
export function updateFor(view: View, nodeId: string, { ticket, held }: LeaseReport): LeaseUpdate {
  const grants = [...view.listBy("volume", "node", nodeId)].flatMap(({ name, standby }) => {
    const lease = standby?.lease;
    if (lease === undefined || isRevoked(lease)) return [];
    const { address = "" } = view.get("node", lease.standbyId)?.description ?? {};
    return { id: lease.id, volume: name, standby: { nodeId: lease.standbyId, address } };
  });
  const lost = held.filter((each) => isLost(view, nodeId, each)).map(({ volume }) => volume);
  return { ticket, grants, lost, renewals: renewalsOf(view, nodeId) };
}

/** The leases for which this node has the standby copy. */
export function renewalsOf(view: View, nodeId: string): LeaseUpdate["renewals"] {
  return [...view.listBy("volume", "standby", nodeId)].flatMap(({ nodeId: holderId, standby }) => {
    const lease = standby?.lease;
    return lease?.standbyId === nodeId
      ? { id: lease.id, holderId, isRevoked: isRevoked(lease) }
      : [];
  });
}

/**
 * Whether the node's fence must be closed. Once the volume has another node, it stays so until the
 * old tasks have ended, and the old data are marked, which keeps further tasks from starting.
 */
function isLost(view: View, nodeId: string, { volume: name, isInUse }: HeldLeaseStatus): boolean {
  const volume = volumeNamed(view, name);
  const { lease, departures = [] } = volume?.standby ?? {};
  if (volume?.nodeId === nodeId) return lease !== undefined && isRevoked(lease);
  return isInUse || departures.some((each) => each.nodeId === nodeId);
}

function isRevoked({ state }: VolumeLease): boolean {
  return state === "revoked" || state === "expired";
}
