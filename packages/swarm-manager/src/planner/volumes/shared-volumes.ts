import type { Revision, ServiceSpec, Stack, View } from "@waggle/swarm-state";
import {
  localSourcesOf,
  NO_RESOURCES,
  STACK_LABEL,
  type VolumeUser,
} from "@waggle/swarm-state/internal";
import { missingCapability } from "../capabilities.ts";
import type { NodeFilter } from "../node-usage.ts";
import { hasPlatform, meetsConstraints } from "../placement.ts";
import { isPlacedByPins, type VolumePins } from "./pins.ts";

const RESOURCES = ["nanoCpus", "memoryBytes"] as const;

const explain = (nodes: string): string => `other users of its volume do not fit on ${nodes}`;

/**
 * Node filters for shared volumes. The first task of a volume chooses the node for all services
 * that share it, directly or through other volumes.
 */
export function sharerFilters(pins: VolumePins, task: VolumeUser): NodeFilter[] {
  const { view } = pins;
  const isNew = (name: string): boolean => pins.locationOf(name).nodeIds.length === 0;
  const sources = new Set(localSourcesOf(task.spec).filter(isNew));
  const coming = deployingServicesByVolume(
    view,
    view.byName("stack", task.service.labels[STACK_LABEL] ?? ""),
  );
  const specs = new Map([[task.service.name, task.spec]]);
  const filters: NodeFilter[] = [];
  // The set grows while it is read.
  for (const source of sources) {
    for (const spec of [
      ...(coming.get(source) ?? []),
      ...Array.from(view.listBy("service", "volume", source), (each) => each.spec),
    ]) {
      if (specs.has(spec.name) || !isPlacedByPins(spec)) continue;
      specs.set(spec.name, spec.task);
      const names = pins.namesOf({ ...task, service: spec, spec: spec.task }, { spec });
      for (const name of names.filter(isNew)) sources.add(name);
      filters.push({
        name: "shared-volume",
        passes: ({ node }) =>
          meetsConstraints(node, spec.task) &&
          hasPlatform(node, spec.task) &&
          missingCapability(node, { spec: spec.task }, undefined, view) === undefined &&
          names.every((name) => pins.allows(name, node.id)),
        explain,
        details: `no place for ${spec.name}, which shares volume ${source}`,
      });
    }
  }
  if (filters.length === 0) return [];
  const reserved = (kind: (typeof RESOURCES)[number]): number =>
    [...specs.values()].reduce((sum, { reservations }) => sum + reservations[kind], 0);
  const capacityFilter: NodeFilter = {
    name: "shared-volume",
    passes: (used) => {
      const total = used.node.description?.resources ?? NO_RESOURCES;
      return RESOURCES.every((kind) => used[kind] + reserved(kind) <= total[kind]);
    },
    explain,
    details: `too few resources for one task each of ${[...specs.keys()].join(", ")}, which share a volume`,
  };
  return [...filters, capacityFilter];
}

type UsersByVolume = ReadonlyMap<string, readonly ServiceSpec[]>;

/**
 * Caches the volume consumers of each immutable revision, because every waiting task of a stack
 * needs them.
 */
const usersInRevision = new WeakMap<Revision, UsersByVolume>();

/**
 * The services of the revision being deployed, by the volumes that they mount. A deployment writes
 * its services one after the other, so some do not exist yet.
 */
export function deployingServicesByVolume(view: View, stack: Stack | undefined): UsersByVolume {
  const deployment = stack?.deployment;
  const revision =
    deployment?.state === "deploying" ? view.get("revision", deployment.revisionId) : undefined;
  return revision === undefined
    ? new Map()
    : usersInRevision.getOrInsertComputed(revision, usersIn);
}

function usersIn({ spec: { services } }: Revision): UsersByVolume {
  const users = new Map<string, readonly ServiceSpec[]>();
  for (const { spec } of services) {
    for (const source of localSourcesOf(spec.task)) {
      users.set(source, [...(users.get(source) ?? []), spec]);
    }
  }
  return users;
}
