// Under Compose, the services that mount a host path see the same files. So they get one node.
import type { Node, ServiceSpec } from "@waggle/swarm-state";
import {
  hostPathsOf,
  pathsOverlap,
  STACK_LABEL,
  type VolumeUser,
} from "@waggle/swarm-state/internal";
import type { NodeFilter } from "../node-usage.ts";
import { meetsConstraints } from "../placement.ts";
import { keptVolumesFor } from "./own-data.ts";
import { isPlacedByPins, type VolumePins } from "./pins.ts";

/** A placeholder for a task that a revision will have. */
export interface PlannedReplica extends VolumeUser {
  readonly service: ServiceSpec;
}

const explain = (nodes: string): string => `the other users of its path are not on ${nodes}`;

/**
 * Services of a stack that use one path get the same node, unless their constraints or their other
 * data separate them. The first to be placed takes a node that suits the others.
 * @param names - The task's volumes and paths that have a pin, or get one.
 */
export function sharedPathFilters(
  pins: VolumePins,
  task: VolumeUser,
  names: readonly string[],
): NodeFilter[] {
  if (names.some((name) => pins.locationOf(name).nodeIds.length > 0)) return [];
  const { view } = pins;
  const stack = task.service.labels[STACK_LABEL] ?? "";
  const paths = hostPathsOf(task).filter(
    ({ name, replica }) => replica.slot === 1 && names.includes(name),
  );
  const placed = paths
    .flatMap((path) => pins.nodesSharing(path, stack))
    .flatMap((id) => view.get("node", id) ?? [])
    .filter((node) => meetsConstraints(node, task.spec));
  const nodes =
    placed.length > 0
      ? placed
      : nodesForAll(
          pins,
          task,
          paths.map(({ path }) => path),
        );
  if (nodes.length === 0) return [];
  const nodeIds = new Set(nodes.map(({ id }) => id));
  return [{ name: "volume", passes: ({ node }) => nodeIds.has(node.id), explain }];
}

/** The nodes that suit the task and all other users of its paths. Empty if it has no others. */
function nodesForAll(pins: VolumePins, task: VolumeUser, paths: readonly string[]): Node[] {
  if (paths.length === 0) return [];
  const { view } = pins;
  // A deployment writes its services one after the other, so some are only in the revision.
  const stack = view.byName("stack", task.service.labels[STACK_LABEL] ?? "");
  const revision = stack && view.get("revision", stack.deployment.revisionId);
  const others = (revision?.spec.services ?? [])
    .filter(({ spec }) => spec.name !== task.service.name && isPlacedByPins(spec))
    .filter(({ spec }) => spec.task.container.mounts !== undefined)
    .map(({ spec }) => replicaOf(pins, spec, 1))
    .filter((other) =>
      hostPathsOf(other).some(({ path }) => paths.some((own) => pathsOverlap(path, own))),
    )
    .map((other) => ({ spec: other.spec, nodeId: boundNodeOf(pins, other) }));
  if (others.length === 0) return [];
  return [...view.list("node")].filter(
    (node) =>
      meetsConstraints(node, task.spec) &&
      others.every(
        ({ spec, nodeId = node.id }) => nodeId === node.id && meetsConstraints(node, spec),
      ),
  );
}

/** A replica of a service that may not exist yet. */
export function replicaOf({ view }: VolumePins, spec: ServiceSpec, slot: number): PlannedReplica {
  const id = view.byName("service", spec.name)?.id ?? "";
  const keptVolumes = keptVolumesFor(view, { id, spec }, { slot, nodeId: "", spec: spec.task });
  return { serviceId: id, service: spec, spec: spec.task, slot, keptVolumes };
}

/** The node to which its data bind the replica, if any. */
export function boundNodeOf(pins: VolumePins, replica: PlannedReplica): string | undefined {
  const names = pins.namesOf(replica, { spec: replica.service });
  return names.flatMap((name) => pins.locationOf(name).nodeIds)[0];
}
