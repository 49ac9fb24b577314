import type { Node, View } from "@waggle/swarm-state";
import { LEASE_RENEWAL_MS } from "@waggle/swarm-state/internal";
import type { LeaderReconciler } from "../../../loop/reconcilers.ts";
import { volumesOf } from "../../../planner/volumes/consumers.ts";
import type { LeasePort } from "../../../ports/volumes.ts";
import { offersLeases } from "../../../rules/failover.ts";
import { namedNode } from "../../../rules/format.ts";
import type { LeaseContacts } from "./contacts.ts";
import { createExchange, type LeaseContext } from "./exchange.ts";
import { concernsLeases, renewalsOf, volumesOn, writeLease } from "./lease-state.ts";

/** Grants and renews leases, and tells the standbys which to renew. A key is the id of a node. */
export function createLeaseReconciler(
  context: LeaseContext,
  port: LeasePort,
  contacts: LeaseContacts,
): LeaderReconciler {
  const { store, clock } = context;
  const exchange = createExchange(context, port, contacts);

  async function reconcile(nodeId: string): Promise<number | undefined> {
    const view = store.view();
    const node = view.get("node", nodeId);
    if (node === undefined) return undefined;
    const hasLeases = node.description?.hasLeases === true;
    if (!offersLeases(node) && !hasLeases) {
      // The node may have lost its overlay networks, so that its tasks start without a fence.
      await store.update((tx) => {
        for (const volume of volumesOn(tx, nodeId)) writeLease(tx, volume, undefined);
      });
      contacts.stopAsking(nodeId);
      return undefined;
    }
    const { held = [], renewed = [] } = contacts.lastReportOf(nodeId) ?? {};
    const hasLeftovers =
      node.status.state !== "down" && (hasLeases || held.length + renewed.length > 0);
    if (!hasLeftovers && !isInvolved(view, nodeId)) {
      contacts.stopAsking(nodeId);
      return undefined;
    }
    await exchange(node).catch((error: unknown) => {
      if (store.view().get("node", nodeId)?.status.state === "ready") throw error;
    });
    return clock.now() + LEASE_RENEWAL_MS;
  }

  return {
    name: "volume-leases",
    retry: { minMs: LEASE_RENEWAL_MS / 2, maxMs: LEASE_RENEWAL_MS },
    describe: (nodeId, view) =>
      `renew the leases of volumes on node ${namedNode(view, nodeId).name}`,
    concerns: (nodeId, { services }, view) =>
      volumesOn(view, nodeId).some(({ name }) =>
        services.some((each) => volumesOf(view, each).includes(name)),
      ),
    allKeys: (view) => [...view.list("node")].flatMap((node) => keysOfNode(view, node)),
    keysOf: ({ object }, view) => {
      if (object.kind === "node") return keysOfNode(view, object);
      if (object.kind !== "volume" || !concernsLeases(object)) return [];
      return [object.nodeId, object.standby?.lease?.standbyId ?? []].flat();
    },
    reconcile,
  };
}

function keysOfNode(view: View, { id, description }: Node): string[] {
  return description?.hasLeases === true || isInvolved(view, id) ? [id] : [];
}

function isInvolved(view: View, nodeId: string): boolean {
  return volumesOn(view, nodeId).length + renewalsOf(view, nodeId).length > 0;
}
