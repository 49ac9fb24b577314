import { type Transaction, type View, type Volume, volumeNamed } from "@waggle/swarm-state";
import {
  type DataSource,
  dataSourceOf,
  isVolumeName,
  pathOfPin,
  type RestoreOperation,
  stagingVolumeName,
} from "@waggle/swarm-state/internal";
import { ControlError, invalid, precondition } from "../../../errors.ts";
import { VolumePins } from "../../../planner/volumes/pins.ts";
import { requireObject } from "../../../require.ts";
import { isNodeLost, nodeStateText } from "../../../rules/volume-advice.ts";
import type { HistoryEntry, VolumeHistory, VolumeRestoreRequest } from "../api.ts";
import { requireMoveCapacity, requireNotMoving } from "../move/begin.ts";
import { asideNameOf } from "../history.ts";
import { withoutMove } from "../leftovers.ts";
import { validateTarget } from "../validate.ts";
import { beginOperation, cancelCompanions } from "../writes.ts";

/** The `point` that means the data as they are now. */
export const CURRENT_DATA = "now";

/** One volume that a restore replaces. */
export interface RestoreTarget extends Omit<RestoreOperation, "type"> {
  readonly name: string;
  /**
   * Whether to ignore the requested node, because the user chose it for another member of the
   * cluster.
   */
  readonly ignoresNode?: boolean;
}

/** Validates a restore request. @throws ControlError `invalid-argument` */
export function validateRestore({
  name,
  into = name,
  point,
  uploadId,
  members = [],
}: VolumeRestoreRequest): void {
  for (const each of [name, into]) {
    if (pathOfPin(each) !== undefined) {
      throw invalid(
        `${each} is a path of the host, of which Waggle keeps no points. Nothing changed.`,
      );
    }
    if (!isVolumeName(each)) {
      throw invalid("a volume's name has 2 to 255 letters, digits and signs _.-");
    }
  }
  if ((point === undefined) === (uploadId === undefined)) {
    throw invalid("a restore needs either a point or an upload. Nothing changed.");
  }
  if (members.length > 0 && into !== name) {
    throw invalid("the members of a cluster go back only in their own volumes. Nothing changed.");
  }
  if (
    (point === CURRENT_DATA && into === name) ||
    members.some((each) => each.point === CURRENT_DATA)
  ) {
    throw invalid("the current data can be restored only into another volume. Nothing changed.");
  }
}

/** The volumes that a request replaces, and where their data are. @throws ControlError */
export function restorationsOf(
  view: View,
  { name, into = name, point = "", uploadId, nodeId = "", only = false }: VolumeRestoreRequest,
  history: VolumeHistory,
): RestoreTarget[] {
  if (uploadId !== undefined) {
    return [{ name: into, source: { nodeId, name: stagingVolumeName(uploadId) } }];
  }
  if (point === CURRENT_DATA) {
    return [{ name: into, source: currentDataOf(view, name) }];
  }
  const entry = requireEntry(history, name, point);
  const others = only || into !== name ? [] : entry.others;
  return [
    { ...restorationOf(entry, name, name), name: into },
    ...others.map((other) => restorationOf(entry, name, other)),
  ];
}

/**
 * Describes the restore of one volume. `entry` is from the history of the volume `listed`, and has
 * the volume `name` too.
 */
export function restorationOf(entry: HistoryEntry, listed: string, name: string): RestoreTarget {
  const { nodeId, storeId, id, atMs, volume, origin } = entry;
  // Volumes that were set aside together have the same ending.
  const source = { nodeId, name: volume === listed ? name : asideNameOf(name, id) };
  return { name, source, origin, atMs, point: storeId === undefined ? undefined : { storeId, id } };
}

/** Finds an entry in a volume's history. @throws ControlError `not-found` */
export function requireEntry(history: VolumeHistory, name: string, id: string): HistoryEntry {
  const entry = history.entries.find((each) => each.id === id);
  if (entry !== undefined) return entry;
  throw new ControlError(
    "not-found",
    [
      `volume ${name} has no point ${id}. Nothing changed. See \`swarm-node volume history ${name}\`.`,
      ...history.warnings,
    ].join(" "),
  );
}

/**
 * Stores one move for all restorations, whose id is `groupId`. Each volume stays on its node. Only
 * if that is lost, or the volume is new, it goes to `nodeId`, or else to where its data are.
 * @throws ControlError
 */
export function beginRestore(
  tx: Transaction,
  restorations: readonly RestoreTarget[],
  { groupId, nodeId, newId }: { groupId: string; nodeId?: string | undefined; newId: () => string },
): void {
  requireMoveCapacity(tx);
  for (const [at, { name, ignoresNode, ...restore }] of restorations.entries()) {
    const { source, origin } = restore;
    endStrandedMove(tx, volumeNamed(tx, name));
    requireNotMoving(tx, volumeNamed(tx, name));
    if (isNodeLost(tx, source.nodeId)) {
      throw precondition(`this data is on ${nodeStateText(tx, source.nodeId)}. Nothing changed.`);
    }
    const wantedId = ignoresNode === true ? undefined : nodeId;
    const target = requireObject(
      tx,
      "node",
      homeOf(tx, name, wantedId) ?? wantedId ?? source.nodeId,
    );
    validateTarget(tx, name, target, restore);
    const id = at === 0 ? groupId : newId();
    const start = { id, groupId, toNodeId: target.id, replaces: true, isEarly: true };
    beginOperation(tx, name, start, {
      ...restore,
      type: "restore",
      origin,
    });
  }
}

/** Cancels a move whose source node is lost, because it can never finish. */
function endStrandedMove(tx: Transaction, volume: Volume | undefined): void {
  if (volume === undefined || !isNodeLost(tx, dataSourceOf(volume)?.nodeId ?? "")) return;
  cancelCompanions(tx, volume);
  tx.update(withoutMove(tx, volume));
}

/**
 * The node that has the volume, unless that is lost.
 * @throws ControlError if the user has asked for another one.
 */
function homeOf(view: View, name: string, wantedId: string | undefined): string | undefined {
  const { nodeIds, copies = [] } = new VolumePins(view).locationOf(name);
  if (nodeIds.length + copies.length > 1 && wantedId === undefined) {
    throw precondition(
      `several nodes have a volume ${name}. Nothing changed. Choose one with --node.`,
    );
  }
  const [homeId] = nodeIds;
  if (homeId === undefined || nodeIds.length > 1 || isNodeLost(view, homeId)) return undefined;
  if (wantedId === undefined || wantedId === homeId) return homeId;
  throw precondition(
    `volume ${name} is on ${nodeStateText(view, homeId)}, and a restore does not move it. Nothing changed. Leave out --node.`,
  );
}

function currentDataOf(view: View, name: string): DataSource {
  const { nodeIds, isCreated, isBlocked, move } = new VolumePins(view).locationOf(name);
  const [nodeId] = nodeIds;
  const isSettled = isBlocked !== true && move === undefined;
  if (nodeId !== undefined && nodeIds.length === 1 && isCreated && isSettled) {
    return { nodeId, name };
  }
  throw precondition(
    `volume ${name} is not on one node now, or its data are in doubt. Nothing changed. See \`swarm-node volume ls --all\`.`,
  );
}
