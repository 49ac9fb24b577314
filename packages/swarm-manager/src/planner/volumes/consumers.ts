import type { VolumeUser } from "@waggle/swarm-state/internal";
import {
  type Service,
  type ServiceSpec,
  type View,
  type Volume,
  volumeNamed,
} from "@waggle/swarm-state";
import { isLive } from "../task-predicates.ts";
import { keptVolumesFor } from "./own-data.ts";
import { isPlacedByPins, pinnedVolumesOf, consumersOf } from "./pins.ts";
import { deployingServicesByVolume } from "./shared-volumes.ts";

type PlannedService = Pick<Service, "id" | "spec">;

/**
 * The tasks that each service would create, by the names of their volumes. It is valid for one
 * view.
 */
export type FutureConsumersCache = Map<ServiceSpec, ReadonlyMap<string, readonly VolumeUser[]>>;

/**
 * The live tasks that mount the volume, and those that its services would create: later runs, and
 * replicas after scaling up.
 */
export function allConsumersOf(
  view: View,
  name: string,
  cache: FutureConsumersCache = new Map(),
): VolumeUser[] {
  const tasks = consumersOf(view, name);
  const owner = view.byName("service", volumeNamed(view, name)?.replica?.service ?? "");
  const services = new Set<PlannedService>([
    ...view.listBy("service", "volume", name),
    ...tasks.flatMap(({ serviceId }) => view.get("service", serviceId) ?? []),
    ...(owner === undefined ? [] : [owner]),
    // No index has the names that a template gives.
    ...view.listBy("service", "volume", "{{"),
    ...unwrittenServices(view, name),
  ]);
  const coming = [...services].flatMap((service) => {
    const usersByVolume = cache.getOrInsertComputed(service.spec, () =>
      futureConsumersByVolume(view, service),
    );
    return usersByVolume.get(name) ?? [];
  });
  return [...tasks.filter(isLive), ...coming];
}

function futureConsumersByVolume(view: View, service: PlannedService): Map<string, VolumeUser[]> {
  const users = new Map<string, VolumeUser[]>();
  for (const user of futureConsumers(view, service)) {
    const names = new Set(pinnedVolumesOf(view, user).map(({ name }) => name));
    for (const name of names) users.getOrInsertComputed(name, () => []).push(user);
  }
  return users;
}

/** The services that mount the volume in a revision that is being deployed. */
function* unwrittenServices(view: View, name: string): Generator<PlannedService> {
  for (const stack of view.listBy("stack", "state", "deploying")) {
    for (const spec of deployingServicesByVolume(view, stack).get(name) ?? []) {
      yield { id: view.byName("service", spec.name)?.id ?? "", spec };
    }
  }
}

/**
 * Yields the tasks that a service would create. Slots beyond the replicas count as long as they
 * have volumes of their own.
 */
function* futureConsumers(view: View, service: PlannedService): Generator<VolumeUser> {
  const { id: serviceId, spec } = service;
  if (!isPlacedByPins(spec)) return;
  const replicas = spec.mode.type === "replicated" ? spec.mode.replicas : 1;
  const known = new Set<string>();
  for (let slot = 1; ; slot++) {
    const keptVolumes = keptVolumesFor(view, service, { slot, nodeId: "", spec: spec.task });
    const user = { serviceId, service: spec, spec: spec.task, slot, keptVolumes };
    const names = pinnedVolumesOf(view, user).map((volume) => volume.name);
    const isNew = names.some((each) => !known.has(each));
    if (!isNew && slot > replicas) return;
    for (const each of names) known.add(each);
    if (isNew) yield user;
  }
}

/**
 * The other volumes that must move to the node too, so that no task ends up with its volumes on
 * different nodes.
 */
export function companionsOf(
  view: View,
  name: string,
  nodeId: string,
  cache: FutureConsumersCache = new Map(),
): Volume[] {
  const found = new Map<string, Volume>();
  // The set grows while it is read.
  const names = new Set([name]);
  for (const each of names) {
    for (const user of allConsumersOf(view, each, cache)) {
      for (const volume of pinnedVolumesOf(view, user)) {
        if (names.has(volume.name) || (volume.move?.toNodeId ?? volume.nodeId) === nodeId) continue;
        names.add(volume.name);
        found.set(volume.name, volume);
      }
    }
  }
  return [...found.values()];
}

/**
 * The volume and all pinned volumes and paths that shared services connect it with, by name. They
 * are copied at one instant.
 */
export function consistencyGroupOf(
  view: View,
  volume: Volume,
  cache?: FutureConsumersCache,
): Volume[] {
  return [volume, ...companionsOf(view, volume.name, "", cache)].sort((a, b) =>
    a.name < b.name ? -1 : 1,
  );
}

/**
 * Returns a function that names the group of a pinned volume, by the first volume of that group. It
 * reads each service and each group only once. Otherwise a list of the volumes of many replicas
 * would take quadratic time.
 */
export function createGroupNamer(view: View): (volume: Volume) => string {
  const cache: FutureConsumersCache = new Map();
  const groupNames = new Map<string, string>();
  return (volume) => {
    const known = groupNames.get(volume.name);
    if (known !== undefined) return known;
    const group = consistencyGroupOf(view, volume, cache);
    const [first = volume] = group;
    for (const { name } of group) groupNames.set(name, first.name);
    return first.name;
  };
}

/**
 * The names of the pinned volumes that the service's spec gives to its tasks, also if it has none
 * now.
 */
export function volumesOf(view: View, service: PlannedService): string[] {
  return [...futureConsumers(view, service)].flatMap((user) =>
    pinnedVolumesOf(view, user).map(({ name }) => name),
  );
}
