import { TaskAccessError, type View } from "@waggle/swarm-state";
import { storeVolumeName, withDeadline } from "@waggle/swarm-state/internal";
import type { ControlContext } from "../../control/method.ts";
import { ControlError, precondition } from "../../errors.ts";
import { requireObject } from "../../require.ts";
import { isNodeLost, nodeStateText } from "../../rules/volume-advice.ts";
import { REMOVAL_MS_MAX } from "./limits.ts";
import { isStoreRestored } from "./moving.ts";
import { withStandby } from "./standby/fields.ts";

/**
 * Deletes a copy store that gets no further copies, with all its volumes and points.
 * @throws ControlError
 */
export async function removeStore(
  { store, clock, openVolumes }: ControlContext,
  storeId: string,
): Promise<void> {
  if (openVolumes === undefined || clock === undefined) {
    throw new ControlError("unimplemented", "this manager cannot reach the volumes of nodes");
  }
  const node = await store.update((tx) =>
    requireObject(tx, "node", requireUnusedStoreNode(tx, storeId)),
  );
  try {
    await withDeadline(clock, REMOVAL_MS_MAX, async (signal) => {
      await openVolumes(node, signal).copies.remove(storeId);
    });
  } catch (cause) {
    if (!(cause instanceof TaskAccessError)) throw cause;
    const code = cause.code === "unavailable" ? "unavailable" : "failed-precondition";
    const message = `deleting ${storeVolumeName(storeId)} failed on ${nodeStateText(store.view(), node.id)}: ${cause.message}.`;
    throw new ControlError(code, message, { cause });
  }
  await store.update((tx) => {
    for (const volume of [...tx.listBy("volume", "standby", storeId)]) {
      const earlier = volume.standby?.earlier?.filter((each) => each.storeId !== storeId);
      tx.update(withStandby(volume, { earlier }));
    }
  });
}

function requireUnusedStoreNode(view: View, storeId: string): string {
  const name = storeVolumeName(storeId);
  const volumes = [...view.listBy("volume", "standby", storeId)];
  const owner = volumes.find(({ standby }) =>
    [standby?.copy?.storeId, standby?.target?.storeId].includes(storeId),
  );
  if (owner !== undefined) {
    throw precondition(
      `${name} is the standby copy of volume ${owner.name}. Nothing changed. Turn that standby off first, or remove the volume.`,
    );
  }
  if (isStoreRestored(view, storeId)) {
    throw precondition(`a volume is being restored from ${name}. Nothing changed.`);
  }
  const transfers = volumes.flatMap(({ standby }) => standby?.transfers ?? []);
  if (transfers.some(({ to, doneAtMs }) => to?.storeId === storeId && doneAtMs === undefined)) {
    throw precondition(
      `points in time are moving into ${name}. Nothing changed. Try again when they have arrived.`,
    );
  }
  const earlier = volumes.flatMap(({ standby }) => standby?.earlier ?? []);
  const nodeId =
    earlier.find((each) => each.storeId === storeId)?.nodeId ??
    [...view.list("node")].find(({ description }) =>
      description?.engine.volumes?.stored?.some((each) => each.storeId === storeId),
    )?.id;
  if (nodeId === undefined) throw new ControlError("not-found", `no node has a copy ${name}`);
  if (isNodeLost(view, nodeId)) {
    throw precondition(
      `${name} is on ${nodeStateText(view, nodeId)}, and cannot be deleted there now. Nothing changed.`,
    );
  }
  return nodeId;
}
