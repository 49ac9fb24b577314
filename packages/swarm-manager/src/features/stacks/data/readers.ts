// Places the readers of a host path beside its writer. Under Compose, a service that mounts a path
// read-only sees what another one writes there, as a backup of a database does.
import type { ServiceSpec, StackService } from "@waggle/swarm-state";
import {
  dataPathOf,
  localSourcesOf,
  pathsOverlap,
  READ_PATHS_LABEL,
} from "@waggle/swarm-state/internal";
import { isPlacedByPins } from "../../../planner/volumes/pins.ts";

/** Labels the readers, so that all their replicas go to the node of the writer and stay there. */
export function withReadPaths(services: readonly StackService[]): StackService[] {
  const written = services
    .filter(({ spec }) => mayHaveOneNode(spec))
    .flatMap(({ spec }) => mountedPathsOf(spec, "written"));
  return services.map((service) => {
    const { spec } = service;
    const read =
      isPlacedByPins(spec) && !needsSeveralNodes(spec) ? mountedPathsOf(spec, "read") : [];
    const paths = read.filter((path) => written.some((other) => pathsOverlap(path, other)));
    if (paths.length === 0) return service;
    const labels = { ...spec.labels, [READ_PATHS_LABEL]: JSON.stringify(paths) };
    return { ...service, spec: { ...spec, labels } };
  });
}

/** The host paths that the service can write to, or that it only reads. */
export function mountedPathsOf({ task }: ServiceSpec, access: "written" | "read"): string[] {
  return (task.container.mounts ?? [])
    .filter(({ readOnly }) => readOnly === (access === "read"))
    .flatMap((mount) => dataPathOf({ ...mount, readOnly: false }) ?? []);
}

/** Whether the service asks for more tasks than one node may run. */
export function needsSeveralNodes(spec: ServiceSpec): boolean {
  const { mode, task, endpoint } = spec;
  if (mode.type.startsWith("global")) return true;
  const hasHostPort = endpoint?.ports.some(
    ({ publishMode, publishedPort }) => publishMode === "host" && publishedPort > 0,
  );
  return replicaCountOf(spec) > (hasHostPort ? 1 : task.placement.maxReplicasPerNode || Infinity);
}

/** The tasks of a job share their pins, so they count as one replica. */
export function replicaCountOf({ mode }: ServiceSpec): number {
  return mode.type === "replicated" ? Math.max(mode.replicas, 1) : 1;
}

/** Whether a volume keeps all replicas on one node. */
export function sharesVolume({ task }: ServiceSpec): boolean {
  return localSourcesOf(task).some((source) => !source.includes("{{"));
}

/** A writer whose replicas spread has files on each of their nodes, or on shared storage. */
function mayHaveOneNode(spec: ServiceSpec): boolean {
  if (!isPlacedByPins(spec) || needsSeveralNodes(spec)) return false;
  return (
    replicaCountOf(spec) === 1 || sharesVolume(spec) || spec.task.placement.constraints.length > 0
  );
}
