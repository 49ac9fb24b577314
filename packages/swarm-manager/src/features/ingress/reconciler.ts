import type { Transaction, View } from "@waggle/swarm-state";
import type { LeaderContext, LeaderReconciler } from "../../loop/reconcilers.ts";
import { mustJoinIngress } from "../../planner/node-addresses.ts";
import { virtualAddress } from "../../rules/endpoints/allocate.ts";
import { findIngress, ingressNetworks } from "../../rules/endpoints/ingress.ts";

/** The time that nodes get to set up a new ingress network before services move there. */
const INGRESS_SETUP_MS = 5_000;
/** How often the leader checks whether a retired ingress network can be left or removed. */
const RETIRED_INGRESS_CHECK_MS = 5_000;

/**
 * Moves the services of a retired ingress network to the current one, and removes it after its last
 * task. A key is the id of a retired network.
 */
export function createIngressReconciler({
  store,
  clock,
}: Pick<LeaderContext, "store" | "clock">): LeaderReconciler {
  return {
    name: "ingress",
    describe: (id) => `move the services out of the retired ingress network ${id}`,
    allKeys: (view) => ingressNetworks(view).flatMap(({ id, isRetired }) => (isRetired ? id : [])),
    keysOf: ({ object }) => (object.kind === "network" && object.isRetired ? [object.id] : []),
    async reconcile(id, signal) {
      if (store.view().get("network", id) === undefined) return undefined;
      const services = [...store.view().listBy("service", "network", id)];
      if (services.length > 0 && canLeave(store.view(), id, clock.now())) {
        // One transaction for each service, since two large ones would exceed its limit.
        for (const service of services) {
          signal.throwIfAborted();
          await store.update((tx) => moveService(tx, service.id, id));
        }
      }
      if (isEmpty(store.view(), id)) {
        await store.update((tx) => {
          if (tx.get("network", id) !== undefined && isEmpty(tx, id)) tx.delete("network", id);
        });
      }
      return clock.now() + RETIRED_INGRESS_CHECK_MS;
    },
  };
}

/**
 * Whether the nodes of the retired network are in the current one. A node knows only the services
 * of its networks, so it would close the ports of a service that moved earlier.
 */
function canLeave(view: View, retiredId: string, nowMs: number): boolean {
  const current = findIngress(view);
  if (current === undefined || nowMs < current.createdAtMs + INGRESS_SETUP_MS) return false;
  return ![...view.listBy("node", "network", retiredId)].some((node) =>
    mustJoinIngress(node, current),
  );
}

/** Moves the service's virtual IP, which decides in which network its next tasks start. */
function moveService(tx: Transaction, serviceId: string, retiredId: string): void {
  const service = tx.get("service", serviceId);
  const current = findIngress(tx);
  if (service?.endpoint === undefined || current === undefined) return;
  const virtualAddresses = service.endpoint.virtualAddresses.map((each) =>
    each.networkId === retiredId
      ? virtualAddress(tx, current, { serviceId, before: undefined })
      : each,
  );
  tx.update({ ...service, endpoint: { ...service.endpoint, virtualAddresses } });
}

/**
 * Ended tasks count too: their containers keep the subnet in use on their nodes, so no other
 * network may get it.
 */
function isEmpty(view: View, id: string): boolean {
  return view.countBy("service", "network", id) + view.countBy("task", "network", id) === 0;
}
