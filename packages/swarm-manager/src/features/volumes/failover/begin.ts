import {
  type Transaction,
  type View,
  type Volume,
  volumeNamed,
  type VolumeStore,
} from "@waggle/swarm-state";
import { precondition } from "../../../errors.ts";
import { isAvailable } from "../../../planner/task-predicates.ts";
import { consistencyGroupOf } from "../../../planner/volumes/consumers.ts";
import { requireObject } from "../../../require.ts";
import { needsOwnNode } from "../../../rules/failover.ts";
import { usableCopyOf } from "../../../rules/standby.ts";
import { isNodeLost, nodeStateText } from "../../../rules/volume-advice.ts";
import { exactTimeText } from "../../../rules/exact-time.ts";
import { shellQuote } from "../../../rules/format.ts";
import type { HistoryEntry, VolumeFailoverRequest, VolumeHistory } from "../api.ts";
import { requireMoveCapacity, requireNotMoving } from "../move/begin.ts";
import { notPinnedError, validateRoom, validateTarget } from "../validate.ts";
import { beginOperation, cancelCompanions } from "../writes.ts";

/** The copy that a failover uses, and the volumes in it. */
interface ChosenCopy extends VolumeStore {
  readonly atMs: number;
  readonly names: readonly string[];
  /** Whether it is the copy of the volume's standby. */
  readonly isRecorded: boolean;
  readonly hasPoints?: true | undefined;
}

interface FailoverContext {
  readonly history: VolumeHistory;
  readonly newId: () => string;
  /** Only for an automatic failover. */
  readonly fencedAtMs?: number;
}

/**
 * Stores a move of the volume's group whose source is a standby copy.
 * @throws ControlError `failed-precondition`, `not-found`
 */
export function beginFailover(
  tx: Transaction,
  request: VolumeFailoverRequest,
  { history, newId, fencedAtMs }: FailoverContext,
): void {
  const named = volumeNamed(tx, request.name);
  // Such an operation cannot end, so the failover takes its place.
  const needsLostNode = (volume: Volume): boolean =>
    needsOwnNode(volume) && isNodeLost(tx, volume.nodeId);
  if (named !== undefined && needsLostNode(named)) cancelCompanions(tx, named);
  else requireNotMoving(tx, named);
  const { nodeId, storeId, atMs, names, isRecorded, hasPoints } = chooseCopy(tx, request, history);
  const node = requireObject(tx, "node", nodeId);
  if (!isAvailable(node)) {
    throw precondition(
      `the standby copy of volume ${request.name} is on ${nodeStateText(tx, nodeId)}. Nothing changed. That node must be ready and active.`,
    );
  }
  requireMoveCapacity(tx);
  const point = history.entries.find((each) => each.storeId === storeId && each.isWholeCopy);
  const groupId = newId();
  const group = named === undefined ? [] : consistencyGroupOf(tx, named);
  validateRoom(tx, group, node);
  for (const name of new Set([...group.map((each) => each.name), ...names])) {
    const volume = volumeNamed(tx, name);
    const isCopied = names.includes(name);
    // Skip a volume that is on the target node already. The exception is an untracked copy, which
    // may replace the empty volume that a deployment created there.
    if (volume?.nodeId === nodeId && (isRecorded || !isCopied)) continue;
    if (volume !== undefined && !needsLostNode(volume)) requireNotMoving(tx, volume);
    if (volume?.isCreated === true && !isCopied) {
      throw precondition(
        `a service that mounts volume ${request.name} also has ${name}, which is not in the standby copy. Nothing changed.` +
          ` Take it out of the service, or give up its data: \`swarm-node volume release ${shellQuote(name)}\`.`,
      );
    }
    validateTarget(tx, name, node);
    const id = name === request.name ? groupId : newId();
    const start = { id, groupId, toNodeId: nodeId, replaces: false };
    beginOperation(tx, name, start, {
      type: "failover",
      storeId,
      atMs,
      isCopied,
      hasPoints,
      allowsDamage: request.allowDamage === true || undefined,
      fencedAtMs,
      origin: point?.origin,
    });
  }
}

/**
 * Chooses the copy for a failover. The nodes' responses decide, because a copy store can be newer
 * than the state says, or missing from it.
 */
function chooseCopy(
  view: View,
  { name, storeId }: VolumeFailoverRequest,
  { entries, warnings, isIncomplete }: VolumeHistory,
): ChosenCopy {
  const volume = volumeNamed(view, name);
  const recorded = volume && usableCopyOf(view, volume);
  const copies = entries.filter(({ isWholeCopy }) => isWholeCopy === true);
  const [newest] = copies;
  if (
    volume !== undefined &&
    recorded !== undefined &&
    (storeId === undefined || storeId === recorded.storeId)
  ) {
    const atMs = copies.find((each) => each.storeId === recorded.storeId)?.atMs ?? recorded.atMs;
    if (storeId === undefined && newest !== undefined && (newest.atMs ?? 0) > atMs) {
      throw newerCopyExists(view, name, newest);
    }
    const copied = consistencyGroupOf(view, volume).filter(
      ({ standby }) => standby?.copy?.storeId === recorded.storeId,
    );
    return { ...recorded, atMs, names: copied.map((each) => each.name), isRecorded: true };
  }
  const chosen = storeId === undefined ? newest : copies.find((each) => each.storeId === storeId);
  const mayMissNewer = storeId === undefined && isIncomplete === true;
  if (chosen?.storeId === undefined || mayMissNewer) {
    if (volume === undefined && warnings.length === 0) throw notPinnedError(name);
    const cause =
      chosen !== undefined && mayMissNewer
        ? "a copy that may not be the newest"
        : "no standby copy";
    throw precondition([`volume ${name} has ${cause}. Nothing changed.`, ...warnings].join(" "));
  }
  if (volume?.standby?.copy?.storeId === chosen.storeId && chosen.nodeId === volume.nodeId) {
    throw precondition(
      `volume ${name} has only points in time on its own node. Nothing changed. To go back to one, use \`swarm-node volume restore ${name}\`.`,
    );
  }
  const { nodeId, atMs = 0, others } = chosen;
  const hasPoints =
    entries.some((each) => each !== chosen && each.storeId === chosen.storeId) || undefined;
  return {
    nodeId,
    storeId: chosen.storeId,
    atMs,
    names: [name, ...others],
    isRecorded: false,
    hasPoints,
  };
}

function newerCopyExists(view: View, name: string, { id, nodeId, atMs = 0 }: HistoryEntry): Error {
  return precondition(
    `${nodeStateText(view, nodeId)} has a newer copy of volume ${name} than its standby, from ${exactTimeText(atMs)}. Nothing changed.` +
      ` Choose one in \`swarm-node volume history ${name}\`, such as with \`swarm-node volume restore ${name} ${id}\`.`,
  );
}
