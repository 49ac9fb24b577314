import type { Node, SwarmStore, View } from "@waggle/swarm-state";
import { swarmStateVersion } from "@waggle/swarm-state/internal";
import { deleteNode } from "../authority/node-key.ts";
import { precondition, throwAsControlError } from "../errors.ts";
import { interruptMoves } from "../features/volumes/interrupt.ts";
import type { KnownManager } from "../membership/peer-directory.ts";
import { requireObject } from "../require.ts";
import { markPinsUnconfirmed, lastWriteOf } from "./unconfirmed-pins.ts";

/**
 * The nodes that {@link recoverCluster} removes: all other managers, including those that are about
 * to become one or a worker.
 */
export function otherManagers(view: View, nodeId: string): readonly Node[] {
  return [...view.list("node")].filter(
    ({ id, spec, manager }) => id !== nodeId && (spec.role === "manager" || manager !== undefined),
  );
}

/**
 * Makes this node the only manager, after the others were lost. Their nodes are removed from the
 * state, so they are no longer members if they come back, and the planners replace their tasks.
 * Moves of volumes end, and no task starts with a pinned volume until the nodes have said that they
 * have no newer copy. Everything else stays. Use it on a store that no Raft group is connected to,
 * then start a new group with the result.
 * @returns The removed nodes.
 * @throws ControlError `failed-precondition`, `not-found`: this store does not have the state of
 *   this node's swarm.
 */
export async function recoverCluster(
  store: SwarmStore,
  self: KnownManager,
): Promise<readonly Node[]> {
  const stateAtMs = lastWriteOf(store.view());
  const removed = await becomeOnlyManager(store, self);
  await markPinsUnconfirmed(store, stateAtMs).catch(throwAsControlError);
  return removed;
}

/** The part of {@link recoverCluster} that a restore begins with. */
export async function becomeOnlyManager(
  store: SwarmStore,
  self: KnownManager,
): Promise<readonly Node[]> {
  const { nodeId, raftId, address } = self;
  return await store
    .update((tx) => {
      if (tx.count("cluster") === 0) {
        throw precondition("this manager has no state of its swarm yet");
      }
      const node = requireObject(tx, "node", nodeId);
      const removed = otherManagers(tx, nodeId);
      for (const other of removed) deleteNode(tx, other);
      tx.update({
        ...node,
        spec: { ...node.spec, role: "manager" },
        // The manager announces a higher version itself, unless `holdStateVersion` is set.
        manager: { raftId, address, stateVersion: swarmStateVersion(tx) },
      });
      interruptMoves(tx);
      return removed;
    })
    .catch(throwAsControlError);
}
