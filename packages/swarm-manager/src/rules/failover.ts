import type {
  Annotations,
  AutomaticFailover,
  Node,
  StandbySettings,
  View,
  Volume,
} from "@waggle/swarm-state";
import {
  dataSourceOf,
  operationOf,
  STANDBY_FAILOVER_LABEL,
  STANDBY_MAX_AGE_LABEL,
  VOLUME_LEASES_FEATURE,
} from "@waggle/swarm-state/internal";
import { invalid } from "../errors.ts";
import { parseDurationMs } from "./durations.ts";
import { FAILOVER_AGE_MS_MIN, FAILOVER_PAUSE_MS } from "./limits.ts";

/** By default, an automatic failover accepts a copy that is this many intervals old. */
const FAILOVER_AGE_INTERVALS = 3;

export function asksForFailover({ labels }: Annotations): boolean {
  return labels[STANDBY_FAILOVER_LABEL] === "auto";
}

/** What the labels of a service with a standby say about automatic failover. */
export function failoverSettingsOf(
  spec: Annotations,
  everyMs: number,
): StandbySettings["failover"] {
  if (!asksForFailover(spec)) return undefined;
  const given = spec.labels[STANDBY_MAX_AGE_LABEL];
  const usualMs = Math.max(FAILOVER_AGE_MS_MIN, FAILOVER_AGE_INTERVALS * everyMs);
  const maxAgeMs = given === undefined ? usualMs : parseDurationMs(given);
  return Number.isSafeInteger(maxAgeMs) && maxAgeMs >= everyMs ? { maxAgeMs } : undefined;
}

/** @throws ControlError `invalid-argument` */
export function validateFailoverLabels(spec: Annotations, { failover }: StandbySettings): void {
  if (!["auto", "manual"].includes(spec.labels[STANDBY_FAILOVER_LABEL] ?? "manual")) {
    throw invalid(`the label ${STANDBY_FAILOVER_LABEL} must be auto or manual`);
  }
  if (asksForFailover(spec) && failover === undefined) {
    throw invalid(
      `the label ${STANDBY_MAX_AGE_LABEL} needs a duration that is at least the interval of the copies`,
    );
  }
}

export function offersLeases(node: Node | undefined): boolean {
  return node?.description?.engine.features?.includes(VOLUME_LEASES_FEATURE) === true;
}

/** What to do about a node without leases. It continues a sentence about that node. */
export const LACKS_LEASES = "cannot fence tasks. It must run as root, with overlay networks";

/** Why a member of a cluster cannot fail over. It continues a sentence about its service. */
export const IN_CLUSTER =
  "is a member of a cluster, which may lose confirmed writes if one member starts from an earlier copy. Remove `failover: auto`.";

/**
 * Whether the leader is failing the volume over by itself, or only waits for the end of its lease.
 */
export function isFailingOver(view: View, volume: Volume): boolean {
  const operation = operationOf(volume);
  if (operation?.type === "failover") return operation.fencedAtMs !== undefined;
  const lease = volume.standby?.lease;
  const isDown = view.get("node", volume.nodeId)?.status.state === "down";
  return isDown && hasFence(volume) && lease?.problem === undefined && !isBeingReplaced(volume);
}

/** Whether the volume's operation reads from its node, or writes to it. */
export function needsOwnNode(volume: Volume): boolean {
  return volume.move?.toNodeId === volume.nodeId || dataSourceOf(volume)?.nodeId === volume.nodeId;
}

/** Whether a move starts the volume elsewhere without the help of its node, as a failover does. */
export function isBeingReplaced(volume: Volume): boolean {
  return volume.move !== undefined && !needsOwnNode(volume);
}

/** Whether the volume's node enforces a lease that no failover has used yet. */
export function hasFence({ standby }: Volume): boolean {
  return standby?.lease?.state === "held" || standby?.lease?.state === "revoked";
}

/**
 * Whether the node serves a volume behind a broken link to the leader. It must not count as down,
 * or the other nodes would stop sending requests to it. A user's failover overrides that.
 */
export function servesBehindBrokenLink(view: View, nodeId: string): boolean {
  return [...view.listBy("volume", "node", nodeId)].some(
    (volume) =>
      volume.standby?.lease?.isLinkBroken === true && operationOf(volume)?.type !== "failover",
  );
}

/** The last automatic failover, if it is recent, and no user has removed its old data or node. */
export function recentFailoverOf(
  view: View,
  { standby, formerNodeIds = [] }: Volume,
  nowMs: number,
): AutomaticFailover | undefined {
  const last = standby?.lastFailover;
  if (last === undefined || nowMs >= last.fencedAtMs + FAILOVER_PAUSE_MS) return undefined;
  const isKept = formerNodeIds.includes(last.fromNodeId) && view.get("node", last.fromNodeId);
  return isKept ? last : undefined;
}
