import type { ServiceSpec, View } from "@waggle/swarm-state";
import {
  externalSourcesOf,
  type HostPath,
  hostPathsOf,
  localVolumesOf,
} from "@waggle/swarm-state/internal";
import type { ReplicaName } from "../../../planner/replicas.ts";
import { isLive } from "../../../planner/task-predicates.ts";
import { keptVolumesFor } from "../../../planner/volumes/own-data.ts";
import { isPlacedByPins, wantsPins } from "../../../planner/volumes/pins.ts";
import type { PlannedReplica } from "../../../planner/volumes/shared-paths.ts";
import { PLANNED_REPLICAS_MAX } from "../../volumes/limits.ts";

/** A volume or a path of the host in which a revision keeps data. */
export interface DataLocation {
  /** The name of its pin. */
  readonly name: string;
  readonly kind: "volume" | "image" | "path";
  readonly path?: HostPath | undefined;
  readonly isExternal: boolean;
  /** Whether it is pinned. It is not if its services are global, or have opted out. */
  readonly getsPin: boolean;
  /** One replica of each service that mounts it. */
  readonly users: readonly [PlannedReplica, ...PlannedReplica[]];
}

/**
 * The volumes and host paths of a revision, in the order of its services. The volumes of an image
 * are known once a task has had them.
 */
export function dataLocationsOf(
  view: View,
  { services }: { readonly services: readonly { readonly spec: ServiceSpec }[] },
): DataLocation[] {
  const locations = new Map<string, DataLocation>();
  for (const { spec } of services) {
    for (const replica of replicasOf(view, spec)) {
      for (const place of locationsOfReplica(view, replica)) {
        const known = locations.get(place.name);
        if (known?.users.some(({ service }) => service.name === spec.name) === true) continue;
        locations.set(place.name, {
          ...place,
          getsPin: place.getsPin || known?.getsPin === true,
          users: known === undefined ? place.users : [...known.users, replica],
        });
      }
    }
  }
  return [...locations.values()];
}

function locationsOfReplica(view: View, replica: PlannedReplica): DataLocation[] {
  const { service: spec } = replica;
  const followsPins = isPlacedByPins(spec);
  const external = externalSourcesOf(spec.task);
  const kept = (replica.keptVolumes ?? []).map(({ name }) => name);
  const users = [replica] as const;
  const volumes = [...new Set([...localVolumesOf(replica), ...external])].map(
    (name): DataLocation => {
      const isKept = kept.includes(name);
      const getsPin = followsPins && (isKept || wantsPins(view, { spec }));
      return {
        name,
        kind: isKept ? "image" : "volume",
        isExternal: external.includes(name),
        getsPin,
        users,
      };
    },
  );
  const paths = hostPathsOf(replica).map((path): DataLocation => ({
    name: path.name,
    kind: "path",
    path,
    isExternal: false,
    getsPin: followsPins,
    users,
  }));
  return [...volumes, ...paths];
}

/**
 * Lists a service's planned replicas. A service scaled to zero keeps the data of its first replica.
 */
function replicasOf(view: View, spec: ServiceSpec): PlannedReplica[] {
  const { mode, task } = spec;
  const live = view.byName("service", spec.name);
  const isReplicated = mode.type === "replicated";
  const count = isReplicated ? Math.min(Math.max(mode.replicas, 1), PLANNED_REPLICAS_MAX) : 1;
  const slots = new Set<number>();
  for (const each of isReplicated && live ? view.tasksOfService(live.id) : []) {
    if (slots.size >= count && count === PLANNED_REPLICAS_MAX) break;
    else if (isLive(each) && each.slot > 0) slots.add(each.slot);
  }
  for (let slot = 1; slots.size < count; slot++) slots.add(slot);
  return [...slots]
    .sort((a, b) => a - b)
    .slice(0, count)
    .map((slot) => {
      const service = { id: live?.id ?? "", spec };
      const replica = isReplicated ? { slot, nodeId: "" } : anyGlobalReplica(view, service.id);
      const keptVolumes = keptVolumesFor(view, service, { ...replica, spec: task });
      const jobIteration = mode.type.endsWith("job") ? 0 : undefined;
      return { serviceId: service.id, service: spec, spec: task, slot, jobIteration, keptVolumes };
    });
}

/**
 * Returns a representative replica of a global service. The volumes of its image have the same
 * names on all nodes.
 */
function anyGlobalReplica(view: View, serviceId: string): ReplicaName {
  const [task] = view.listBy("task", "running", serviceId);
  return { slot: 0, nodeId: task?.nodeId ?? "" };
}
