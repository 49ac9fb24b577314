import { localSourcesOf, NO_RESOURCES, VOLUMES_FEATURE } from "@waggle/swarm-state";
import type { Node, Service, TaskSpec, VolumeUser } from "@waggle/swarm-state";
import { missingCapability } from "../capabilities.ts";
import type { NodeFilter } from "../node-filters.ts";
import { hasPlatform, meetsConstraints } from "../placement.ts";
import { isStopping } from "../task-facts.ts";
import { followsPins, type VolumePins } from "./pins.ts";

/** Whether the node can copy volumes, and notices one that has vanished. Not while its Engine is down. */
export function offersVolumes(node: Node | undefined): boolean {
  return node?.description?.engine.features?.includes(VOLUMES_FEATURE) === true;
}

/** The conditions that the task's volumes put on its node. */
export function volumeFilters(
  pins: VolumePins,
  task: VolumeUser,
  service: Service | undefined,
): NodeFilter[] {
  const names = pins.namesOf(task, service);
  if (names.length === 0) return [];
  const filters = names.flatMap((name) => [atHome(pins, name), ...afterOutage(pins, name)]);
  if (names.every((name) => pins.homeOf(name).nodeIds.length > 0)) return filters;
  const supported: NodeFilter = {
    name: "capability",
    // A node without an Engine fails a later filter, which says so.
    passes: ({ node }) =>
      offersVolumes(node) || node.description?.engine.executors.includes("docker") !== true,
    explain: (nodes) => `missing plugin on ${nodes}`,
    details: "no support for pinned volumes: update the node",
  };
  return [...filters, supported, ...suitsOthers(pins, task, names)];
}

/** Reads the home at each call: the first task of a plan chooses it for the others. */
function atHome(pins: VolumePins, name: string): NodeFilter {
  const isMoving = pins.homeOf(name).move !== undefined;
  return {
    name: "volume",
    passes: ({ node }) => !isMoving && isAtHome(pins, name, node),
    explain: (nodes) => (isMoving ? `volume ${name} is moving` : `volume ${name} not on ${nodes}`),
  };
}

function isAtHome(pins: VolumePins, name: string, { id }: Node): boolean {
  const { nodeIds } = pins.homeOf(name);
  return nodeIds.length !== 1 || nodeIds[0] === id;
}

/** The replacement of a task on a node that was down waits for nothing. It must not share the data with that task. */
function afterOutage({ view }: VolumePins, name: string): NodeFilter[] {
  const nodeIds = new Set<string>();
  for (const task of view.listBy("task", "volume", name))
    if (task.stopCause === "node-down" && isStopping(view, task)) nodeIds.add(task.nodeId);
  if (nodeIds.size === 0) return [];
  const explain = (): string => `an earlier task still uses volume ${name}`;
  return [{ name: "volume", passes: ({ node }) => !nodeIds.has(node.id), explain }];
}

/** The first task chooses the node for all services that share its volumes, directly or through other volumes. */
function suitsOthers(pins: VolumePins, task: VolumeUser, names: readonly string[]): NodeFilter[] {
  const { view } = pins;
  const isNew = (name: string): boolean => pins.homeOf(name).nodeIds.length === 0;
  const sources = new Set(localSourcesOf(task.spec).filter(isNew));
  const others = new Map<string, Service>();
  const filters: NodeFilter[] = [];
  const explain = (nodes: string): string => `other users of its volume do not fit on ${nodes}`;
  // The set grows while it is read.
  for (const source of sources)
    for (const other of view.listBy("service", "volume", source)) {
      const { id, spec } = other;
      if (id === task.serviceId || others.has(id)) continue;
      if (spec.mode.type.startsWith("global") || !followsPins(other)) continue;
      others.set(id, other);
      const own = pins.namesOf({ ...task, serviceId: id, service: spec, spec: spec.task }, other);
      for (const name of own.filter(isNew)) sources.add(name);
      filters.push({
        name: "shared-volume",
        passes: ({ node }) =>
          meetsConstraints(node, spec.task) &&
          hasPlatform(node, spec.task) &&
          missingCapability(node, { spec: spec.task }, other, view) === undefined &&
          own.every((name) => isAtHome(pins, name, node)),
        explain,
        details: `no place for ${spec.name}, which shares volume ${source}`,
      });
    }
  if (others.size === 0) return [];
  const specs = [task.spec, ...Array.from(others.values(), ({ spec }) => spec.task)];
  const room: NodeFilter = {
    name: "shared-volume",
    passes: (used) => {
      const total = used.node.description?.resources ?? NO_RESOURCES;
      return (
        !names.some(isNew) ||
        RESOURCES.every((kind) => used[kind] + reserved(specs, kind) <= total[kind])
      );
    },
    explain,
    details: `too few resources for all services that share volume ${[...sources].join(", ")}`,
  };
  return [...filters, room];
}

const RESOURCES = ["nanoCpus", "memoryBytes"] as const;

function reserved(specs: readonly TaskSpec[], kind: (typeof RESOURCES)[number]): number {
  return specs.reduce((sum, { reservations }) => sum + reservations[kind], 0);
}
