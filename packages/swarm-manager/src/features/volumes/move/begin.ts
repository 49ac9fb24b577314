import { hasEnded, volumeNamed } from "@waggle/swarm-state";
import type { Node, Transaction, View, Volume } from "@waggle/swarm-state";
import {
  blockOf,
  isVolumeName,
  pathOfPin,
  type VolumeOperation,
} from "@waggle/swarm-state/internal";
import { invalid, precondition } from "../../../errors.ts";
import { byAge } from "../../../planner/replicas.ts";
import { isLive } from "../../../planner/task-predicates.ts";
import { copiesOf } from "../../../planner/volumes/copies.ts";
import { consumersOf, unpinnedVolume } from "../../../planner/volumes/pins.ts";
import { companionsOf } from "../../../planner/volumes/consumers.ts";
import { requireObject } from "../../../require.ts";
import { isNodeLost, hostPathAdvice } from "../../../rules/volume-advice.ts";
import { namedNode } from "../../../rules/format.ts";
import type { VolumeMoveRequest } from "../api.ts";
import { withoutMove } from "../leftovers.ts";
import { MOVES_MAX } from "../limits.ts";
import { isInPlace } from "../moving.ts";
import { notPinnedError, validateRoom, validateSource, validateTarget } from "../validate.ts";
import { beginOperation, cancelCompanions } from "../writes.ts";

/** Stores the move of a volume, and of those that must come with it. @throws ControlError */
export function beginMove(tx: Transaction, request: VolumeMoveRequest, newId: () => string): void {
  const { name, nodeId, uploadId, replace = false, withoutCopy = false } = request;
  validateRequest(request);
  const target = requireObject(tx, "node", nodeId);
  const copiesFromNode = uploadId === undefined && !withoutCopy;
  if (copiesFromNode) pinWhereFound(tx, name);
  const stored = volumeNamed(tx, name);
  if (stored !== undefined && isCancelRequest(tx, stored, request)) {
    cancelMove(tx, stored);
    return;
  }
  requireNotMoving(tx, stored);
  requireMoveCapacity(tx);
  const operation = operationFor(tx, stored, request);
  validateTarget(tx, name, target);

  const id = uploadId ?? newId();
  const companions = companionsFor(tx, request);
  if (stored !== undefined && operation.type === "move") {
    validateRoom(tx, [stored, ...companions], target);
  }
  const isGroup = companions.length > 0;
  const copiesWhileTasksRun = operation.type === "move";
  const start = {
    id,
    groupId: isGroup ? id : undefined,
    toNodeId: nodeId,
    replaces: replace,
    isEarly: copiesWhileTasksRun ? true : undefined,
  };
  for (const companion of companions) {
    validateCompanion(tx, companion, name, target);
    // The user has not named this volume, so only its known old copy may be deleted.
    const replaces = replace && companion.formerNodeIds?.includes(nodeId) === true;
    const move = { type: "move", fromNodeId: companion.nodeId } as const;
    beginOperation(tx, companion.name, { ...start, id: newId(), replaces }, move);
  }
  beginOperation(tx, name, start, operation);
}

function validateRequest({ name, uploadId, replace, withoutCopy }: VolumeMoveRequest): void {
  if (pathOfPin(name) !== undefined) {
    throw invalid(
      `${name} is a path of the host, which Waggle does not copy. Nothing changed. ${hostPathAdvice(name)}`,
    );
  }
  if (!isVolumeName(name)) {
    throw invalid("a volume's name has 2 to 255 letters, digits and signs _.-");
  }
  const bringsData = replace === true || uploadId !== undefined;
  if (withoutCopy === true && bringsData) {
    throw invalid("--no-copy cannot be combined with --replace or an upload. Nothing changed.");
  }
}

/**
 * Whether the request only cancels the current move, because it names the node that has the volume.
 */
function isCancelRequest(view: View, volume: Volume, request: VolumeMoveRequest): boolean {
  if (volume.nodeId !== request.nodeId) return false;
  // An in-place restore overwrites nothing during its pre-copy phase (`isEarly`), so it can still
  // be cancelled then.
  const isOverwriting = isInPlace(volume) && volume.move?.isEarly !== true;
  const concernsImport = request.uploadId !== undefined || isOverwriting;
  const acceptsDoubtfulData = request.withoutCopy === true && hasSuspectData(view, volume);
  return !concernsImport && !acceptsDoubtfulData;
}

function cancelMove(tx: Transaction, volume: Volume): void {
  cancelCompanions(tx, volume);
  // Preserve the `failure` message of a blocked volume, because it explains why no task starts.
  const isBlocked = volume.move === undefined && blockOf(volume) !== undefined;
  tx.update({ ...withoutMove(tx, volume), failure: isBlocked ? volume.failure : undefined });
}

function operationFor(
  view: View,
  stored: Volume | undefined,
  { name, uploadId, withoutCopy }: VolumeMoveRequest,
): VolumeOperation {
  if (uploadId !== undefined) return { type: "import" };
  if (withoutCopy === true) return { type: "no-copy" };
  if (stored === undefined || stored.nodeId === "") throw notPinnedError(name);
  validateSource(view, stored);
  return { type: "move", fromNodeId: stored.nodeId };
}

/** Checks that a volume can come along with the one that the user has named. */
function validateCompanion(view: View, companion: Volume, named: string, target: Node): void {
  const { name } = companion;
  if (pathOfPin(name) !== undefined) {
    throw precondition(
      `a service that mounts volume ${named} also has data in a path of its node, which Waggle does not copy: ${name}. Nothing changed. ${hostPathAdvice(name)}`,
    );
  }
  requireNotMoving(view, companion);
  validateSource(view, companion);
  validateTarget(view, name, target);
}

/**
 * Pins a volume that was made outside of the swarm, if only one node has it and no task uses it.
 */
function pinWhereFound(tx: Transaction, name: string): void {
  const [copy, ...others] = copiesOf(tx, name);
  if (copy === undefined || others.length > 0 || volumeNamed(tx, name) !== undefined) return;
  if ([...tx.listBy("task", "volume", name)].some(isLive)) return;
  const pin = { nodeId: copy.node.id, sinceMs: tx.nowMs, isCreated: true };
  tx.create<Volume>({ ...unpinnedVolume(name), ...pin });
}

/**
 * Whether the volume's data may be incomplete or outdated. To accept the data, a user moves the
 * volume with `--no-copy` to the node that already has it, which creates a new pin.
 */
function hasSuspectData(view: View, volume: Volume): boolean {
  if (volume.move !== undefined) return false;
  if (blockOf(volume) !== undefined) return true;
  const [last] = consumersOf(view, volume.name).filter(hasEnded).toSorted(byAge).slice(-1);
  const runs = consumersOf(view, volume.name).some(({ status }) => status.state === "running");
  return !runs && last?.status.state === "rejected";
}

/**
 * Lists the other volumes that must move together with the requested one. A move with `--no-copy`
 * has none, because users choose the copy of each volume separately. An import omits those that
 * cannot be copied, such as volumes on a lost node: each needs its own import.
 */
function companionsFor(view: View, request: VolumeMoveRequest): Volume[] {
  const { name, nodeId, uploadId, withoutCopy } = request;
  if (withoutCopy === true || volumeNamed(view, name)?.nodeId === nodeId) return [];
  const canBeCopied = (volume: Volume): boolean =>
    blockOf(volume) === undefined && volume.nodeId !== "" && !isNodeLost(view, volume.nodeId);
  const companions = companionsOf(view, name, nodeId);
  return uploadId === undefined ? companions : companions.filter(canBeCopied);
}

export function requireNotMoving(view: View, volume: Volume | undefined): void {
  if (volume?.move === undefined) return;
  const { name: to } = namedNode(view, volume.move.toNodeId);
  throw precondition(
    `volume ${volume.name} is on its way to node ${to}. Nothing changed. Wait until that has ended.`,
  );
}

export function requireMoveCapacity(view: View): void {
  if (view.countBy("volume", "state", "moving") < MOVES_MAX) return;
  throw precondition(`${MOVES_MAX} volumes are moving already. Nothing changed. Try again later.`);
}
