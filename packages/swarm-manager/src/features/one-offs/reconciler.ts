import type { Service } from "@waggle/swarm-state";
import { isOneOff, ONE_OFF_LABEL } from "@waggle/swarm-state/internal";
import type { LeaderContext, LeaderReconciler } from "../../loop/reconcilers.ts";
import { deleteOneOff } from "./remove.ts";

/**
 * The leader removes a one-off command that was not renewed for this time. A new leader starts the
 * time again.
 */
const ONE_OFF_LEASE_MS = 45_000;

/** Removes the one-off commands whose clients are gone. A key is the id of such a job. */
export function createOneOffReconciler({
  store,
  clock,
}: Pick<LeaderContext, "store" | "clock">): LeaderReconciler {
  // Clients could not renew their commands while the swarm had no leader.
  const leadsSinceMs = clock.now();
  const endOf = ({ updatedAtMs }: Service): number =>
    Math.max(updatedAtMs, leadsSinceMs) + ONE_OFF_LEASE_MS;
  return {
    name: "one-offs",
    describe: (id, view) =>
      `remove the one-off command ${view.get("service", id)?.spec.name ?? id}`,
    concerns: (id, { services }) => services.some((service) => service.id === id),
    allKeys: (view) => Array.from(view.listBy("service", "label", ONE_OFF_LABEL), ({ id }) => id),
    keysOf: ({ object }) => (object.kind === "service" && isOneOff(object.spec) ? [object.id] : []),
    reconcile: (id) =>
      store.update((tx) => {
        const service = tx.get("service", id);
        if (service === undefined || !isOneOff(service.spec)) return undefined;
        if (endOf(service) > tx.nowMs) return endOf(service);
        deleteOneOff(tx, service);
        return undefined;
      }),
  };
}
