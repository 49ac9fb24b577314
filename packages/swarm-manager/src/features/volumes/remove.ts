import { hasEnded, TaskAccessError, volumeNamed } from "@waggle/swarm-state";
import type { Node, Transaction, View } from "@waggle/swarm-state";
import { pathOfPin, storeIdOf, storeVolumeName, withDeadline } from "@waggle/swarm-state/internal";
import type { ControlContext } from "../../control/method.ts";
import { ControlError, precondition } from "../../errors.ts";
import { wasAssigned } from "../../planner/task-predicates.ts";
import { copiesOf, mayDiffer } from "../../planner/volumes/copies.ts";
import { requireObject } from "../../require.ts";
import { isRestricted, permissionDenied } from "../../rules/ownership.ts";
import { untrackedStoresOf } from "../../rules/copy-stores.ts";
import { nodeStateText } from "../../rules/volume-advice.ts";
import { namedNode, nodeNames } from "../../rules/format.ts";
import { mayDeleteVolume } from "../users/access/volume-rules.ts";
import { hasPendingWork } from "./leftovers.ts";
import { REMOVAL_MS_MAX } from "./limits.ts";
import { removeStore } from "./remove-store.ts";
import { NO_STANDBY, withStandby } from "./standby/fields.ts";
import { nodesWith, servicesOf } from "./views.ts";
import { setNode } from "./writes.ts";

/**
 * Removes a volume: the data first, and the pin last. So a task that starts meanwhile is rejected,
 * and does not get an empty volume.
 */
export async function removeVolume(
  context: ControlContext,
  { name, nodeId }: { readonly name: string; readonly nodeId?: string | undefined },
): Promise<void> {
  const { store, caller } = context;
  if (isRestricted(caller) && !mayDeleteVolume({ view: store.view(), caller }, name)) {
    throw permissionDenied(caller, "delete a volume");
  }
  if (isRestricted(caller) && nodeId !== undefined) {
    throw permissionDenied(caller, "delete an old copy of a volume");
  }
  const storeId = storeIdOf(name);
  if (storeId !== undefined) return removeStore(context, storeId);
  const nodes = await store.update((tx) =>
    nodeId === undefined ? allCopies(tx, name) : [oldCopy(tx, name, nodeId)],
  );
  for (const [at, node] of nodes.entries()) {
    await removeCopy(context, { name, node }, nodes.slice(0, at));
  }
  await store.update((tx) => forget(tx, name, nodeId));
}

function allCopies(view: View, name: string): Node[] {
  const nodes = pathOfPin(name) === undefined ? nodesWith(view, name) : [];
  if (nodes.length === 0 && volumeNamed(view, name) === undefined) {
    const [found] = untrackedStoresOf(view, name);
    const advice = found
      ? `. To delete its standby copy, run \`swarm-node volume rm ${storeVolumeName(found.storeId)}\``
      : "";
    throw new ControlError("not-found", `no node has a volume ${name}${advice}`);
  }
  const services = servicesOf(view, name).map(({ spec }) => spec.name);
  if (services.length > 0) {
    throw precondition(
      `volume ${name} is mounted by ${services.join(", ")}. Nothing changed. Remove it there first. To delete an old copy, add --node.`,
    );
  }
  for (const node of nodes) requireIdle(view, name, node);
  return nodes;
}

function oldCopy(view: View, name: string, nodeId: string): Node {
  const node = requireObject(view, "node", nodeId);
  const place = `node ${namedNode(view, nodeId).name}`;
  if (pathOfPin(name) !== undefined || !nodesWith(view, name).some(({ id }) => id === nodeId)) {
    throw new ControlError("not-found", `${place} has no volume ${name}`);
  }
  const pinnedId = volumeNamed(view, name)?.nodeId;
  const both = copiesOf(view, name).filter((copy) => [nodeId, pinnedId].includes(copy.node.id));
  const sharesEngineWithPin = both.length > 1 && !mayDiffer(both);
  if (pinnedId === nodeId || sharesEngineWithPin) {
    throw precondition(
      `${place} has the current data of volume ${name}, not an old copy. Nothing changed. To delete all copies, leave out --node.`,
    );
  }
  requireIdle(view, name, node);
  return node;
}

function requireIdle(view: View, name: string, node: Node): void {
  if (volumeNamed(view, name)?.move !== undefined) {
    throw precondition(`volume ${name} is moving. Nothing changed. Wait until that has ended.`);
  }
  if (node.status.state !== "ready") {
    throw precondition(
      `volume ${name} is on ${nodeStateText(view, node.id)}, and cannot be deleted there now. Nothing changed. Start that node, or remove it.`,
    );
  }
  for (const task of view.listBy("task", "volume", name)) {
    if (task.nodeId === node.id && wasAssigned(task) && !hasEnded(task)) {
      throw new ControlError(
        "unavailable",
        `a task of ${task.service.name} still uses volume ${name}. Nothing changed. Try again when it has stopped.`,
      );
    }
  }
}

async function removeCopy(
  { store, clock, openData }: ControlContext,
  { name, node }: { readonly name: string; readonly node: Node },
  done: readonly Node[],
): Promise<void> {
  if (openData === undefined || clock === undefined) {
    throw new ControlError("unimplemented", "this manager cannot reach the volumes of nodes");
  }
  try {
    await withDeadline(clock, REMOVAL_MS_MAX, async (signal) =>
      openData(node, signal).remove(name),
    );
  } catch (cause) {
    if (!(cause instanceof TaskAccessError)) throw cause;
    const view = store.view();
    const doneIds = done.map(({ id }) => id);
    const others = done.length === 0 ? "" : ` It was deleted on ${nodeNames(view, doneIds)}.`;
    throw new ControlError(
      cause.code === "unavailable" ? "unavailable" : "failed-precondition",
      `deleting volume ${name} failed on node ${namedNode(view, node.id).name}: ${cause.message}.${others}`,
      { cause },
    );
  }
}

/**
 * Removes a deleted volume or copy from the state. While tasks reference the volume, its object
 * stays. Otherwise they would pin it again where they last ran. It also stays until its stores and
 * leftovers are deleted.
 */
function forget(tx: Transaction, name: string, nodeId: string | undefined): void {
  const stored = volumeNamed(tx, name);
  if (stored === undefined) return;
  if (nodeId !== undefined) {
    // The node reports the deleted copy for a moment. Unless it stays a former node, that copy
    // would get the next pin.
    if (stored.nodeId === "") return;
    tx.update({ ...stored, formerNodeIds: stored.formerNodeIds?.filter((id) => id !== nodeId) });
    return;
  }
  const volume = withStandby(stored, { ...NO_STANDBY, earlier: undefined });
  const mustStay = tx.countBy("task", "volume", name) > 0 || hasPendingWork(volume);
  if (!mustStay) {
    tx.delete("volume", volume.id);
    return;
  }
  const gone = {
    ...volume,
    isCreated: false,
    formerNodeIds: [],
    owner: undefined,
    replica: undefined,
  };
  setNode(tx, gone, { nodeId: "", isCreated: false });
}
