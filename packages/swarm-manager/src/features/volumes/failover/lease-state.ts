// The leases in the state, and what they mean for each node.
import {
  type HeldLeaseStatus,
  type LeaseReport,
  type LeaseUpdate,
  type Transaction,
  type View,
  type Volume,
  type VolumeLease,
  volumeNamed,
} from "@waggle/swarm-state";
import { deepEqual } from "../../../internal/deep-equal.ts";
import { createFailoverCache, type FailoverCache } from "../../../planner/failover/cache.ts";
import { failoverObstacleOf } from "../../../planner/failover/obstacles.ts";
import { hasFence, isBeingReplaced } from "../../../rules/failover.ts";
import { namedNode } from "../../../rules/format.ts";
import { isNodeLost } from "../../../rules/volume-advice.ts";
import { MOVE_ERROR_CHARS_MAX } from "../limits.ts";
import { withStandby } from "../standby/fields.ts";
import type { LeaseContacts } from "./contacts.ts";

/** Whether the volume has a lease, or asks for one. */
export function concernsLeases({ standby }: Volume): boolean {
  return (standby?.lease ?? standby?.settings?.failover) !== undefined;
}

export function volumesOn(view: View, nodeId: string): Volume[] {
  return [...view.listBy("volume", "node", nodeId)].filter(concernsLeases);
}

/**
 * Whether a move must wait until the volume's lost node is fenced. Without the standby's node, that
 * cannot be proven, and the user's command decides.
 */
export function awaitsFence(view: View, volume: Volume): boolean {
  const { standbyId = "" } = volume.standby?.lease ?? {};
  return hasFence(volume) && isNodeLost(view, volume.nodeId) && !isNodeLost(view, standbyId);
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
  { newId, contacts }: { readonly newId: () => string; readonly contacts: LeaseContacts },
): void {
  let cache = createFailoverCache(tx);
  for (const volume of volumesOn(tx, nodeId)) {
    const lease = volume.standby?.lease;
    const isOver = lease !== undefined && isRevoked(lease);
    if (isOver && isBeingReplaced(volume)) continue;
    const standbyId = report.stopping === "restart" ? undefined : standbyFor(tx, volume, cache);
    if (standbyId === undefined) writeLease(tx, volume, undefined);
    else if (lease?.standbyId !== standbyId || isOver) {
      writeLease(tx, volume, { id: newId(), standbyId, state: "offered" });
    } else writeLease(tx, volume, confirmed(tx, lease, report, contacts));
    // An armed volume takes room from the others.
    const written = tx.get("volume", volume.id) ?? volume;
    if (hasFence(written) !== hasFence(volume)) cache = createFailoverCache(tx);
  }
}

/** The node to which the volume could fail over now. Without one, a lease would only do harm. */
function standbyFor(tx: Transaction, volume: Volume, cache: FailoverCache): string | undefined {
  if (volume.standby?.settings?.failover === undefined) return undefined;
  return failoverObstacleOf(tx, volume, tx.nowMs, cache) ? undefined : volume.standby.copy?.nodeId;
}

function confirmed(
  view: View,
  { id, standbyId }: VolumeLease,
  { held, error }: LeaseReport,
  contacts: LeaseContacts,
): VolumeLease {
  const status = held.find((each) => each.id === id);
  const state = status?.isEnforced === true ? "held" : "offered";
  const standby = `node ${namedNode(view, standbyId).name}`;
  let problem: string | undefined;
  if (error !== undefined) {
    problem = `Its node cannot store or enforce the lease: ${error.slice(0, MOVE_ERROR_CHARS_MAX)}. Check its disk, and that its kernel has nftables for bridges.`;
  } else if (status?.reachesStandby === false) {
    problem = `Its node does not reach ${standby}, so a loss of the managers would stop its tasks. Run \`swarm-node doctor network\`.`;
  } else if (contacts.outOfReachMs(standbyId) !== undefined) {
    problem = `The leader does not reach ${standby}, which has the copy. Run \`swarm-node doctor network\`.`;
  }
  return { id, standbyId, state, problem };
}

/**
 * Records whether a holder that does not answer the leader is alive. Returns the leases for which
 * that is news.
 * @param isAlive Whether gossip says so.
 */
export function recordBrokenLinks(
  tx: Transaction,
  nodeId: string,
  { isAlive, contacts }: { readonly isAlive: boolean; readonly contacts: LeaseContacts },
): VolumeLease[] {
  return volumesOn(tx, nodeId).flatMap((volume) => {
    const lease = volume.standby?.lease;
    if (lease?.state !== "held") return [];
    const silence = contacts.silenceOf(nodeId, lease);
    const isBroken = silence?.isSilent === false && (isAlive || silence.reachesOnlyStandby);
    writeLease(tx, volume, { ...lease, isLinkBroken: isBroken || undefined });
    return isBroken && lease.isLinkBroken !== true ? lease : [];
  });
}

/** The response to a node's report. A quorum must have confirmed `view` after that report. */
export function updateFor(view: View, nodeId: string, report: LeaseReport): LeaseUpdate {
  const { ticket, held, stopping } = report;
  const grants = [...view.listBy("volume", "node", nodeId)].flatMap(({ name, standby }) => {
    const lease = standby?.lease;
    if (lease === undefined || isRevoked(lease)) return [];
    const { address = "" } = view.get("node", lease.standbyId)?.description ?? {};
    return { id: lease.id, volume: name, standby: { nodeId: lease.standbyId, address } };
  });
  const lost = held.filter((each) => isLost(view, nodeId, each)).map(({ volume }) => volume);
  const isCopyDue = ({ standby }: Volume): boolean =>
    standby?.requestedAtMs !== undefined && standby.problem === undefined;
  const awaitsCopy = stopping === "shutdown" && volumesOn(view, nodeId).some(isCopyDue);
  return { ticket, grants, lost, renewals: renewalsOf(view, nodeId), awaitsCopy };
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
