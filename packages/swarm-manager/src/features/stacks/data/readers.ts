// Places the readers of a host path beside its writer. Under Compose, a service that mounts a path
// read-only sees what another one writes there, as a backup of a database does.
import type { ServiceSpec, StackService } from "@waggle/swarm-state";
import { dataPathOf, pathsOverlap, READ_PATHS_LABEL } from "@waggle/swarm-state/internal";
import { isPlacedByPins } from "../../../planner/volumes/pins.ts";

/**
 * Labels the readers that have one replica, so that they go to the node of the writer and stay
 * there.
 */
export function withReadPaths(services: readonly StackService[]): StackService[] {
  const written = writtenPaths(services);
  return services.map((service) => {
    const { spec } = service;
    const paths = hasOnePlace(spec) ? readPathsOf(spec, written) : [];
    if (paths.length === 0) return service;
    const labels = { ...spec.labels, [READ_PATHS_LABEL]: JSON.stringify(paths) };
    return { ...service, spec: { ...spec, labels } };
  });
}

/** Names the readers that stay spread over the nodes. */
export function spreadReaderWarnings(services: readonly StackService[]): string[] {
  const written = writtenPaths(services);
  return services
    .filter(({ spec }) => isPlacedByPins(spec) && !hasOnePlace(spec))
    .flatMap(({ spec }) =>
      readPathsOf(spec, written).map(
        (path) =>
          `The replicas of ${spec.name} read ${path}, which another service writes on one node.` +
          " Unless that is shared storage, copy its files into a named volume and mount that, so that they run on that node.",
      ),
    );
}

function hasOnePlace(spec: ServiceSpec): boolean {
  const { mode } = spec;
  return isPlacedByPins(spec) && (mode.type !== "replicated" || mode.replicas <= 1);
}

/**
 * Lists the host paths whose readers can follow the writer. A writer with several replicas has its
 * files on each of their nodes, or on shared storage.
 */
function writtenPaths(services: readonly StackService[]): string[] {
  const mounts = services
    .filter(({ spec }) => hasOnePlace(spec))
    .flatMap(({ spec }) => spec.task.container.mounts ?? []);
  return [...new Set(mounts.flatMap((mount) => dataPathOf(mount) ?? []))];
}

function readPathsOf({ task }: ServiceSpec, written: readonly string[]): string[] {
  return (task.container.mounts ?? [])
    .filter(({ readOnly }) => readOnly)
    .flatMap((mount) => dataPathOf({ ...mount, readOnly: false }) ?? [])
    .filter((path) => written.some((other) => pathsOverlap(path, other)));
}
