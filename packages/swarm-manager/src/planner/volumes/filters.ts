import { type Service, type Task, type View, type Volume, volumeNamed } from "@waggle/swarm-state";
import {
  blockOf,
  externalSourcesOf,
  pathOfPin,
  type VolumeUser,
} from "@waggle/swarm-state/internal";
import type { NodeFilter } from "../node-usage.ts";
import { isStopping, mayStillRun } from "../task-predicates.ts";
import { copiesOf, conflictingCopies, wouldReport } from "./copies.ts";
import { isBlockedByMove, type VolumePins } from "./pins.ts";
import { unpinnedVolumeFilters } from "./released.ts";
import { sharedPathFilters } from "./shared-paths.ts";
import { sharerFilters } from "./shared-volumes.ts";
import { offersVolumes } from "../../rules/offers-volumes.ts";

/** The conditions that the task's volumes put on its node. */
export function volumeFilters(
  pins: VolumePins,
  task: VolumeUser,
  service: Service | undefined,
): NodeFilter[] {
  const names = pins.namesOf(task, service);
  const filters = [
    ...names.flatMap((name) => [
      volumeNodeFilter(pins, task, name),
      ...unpinnedVolumeFilters(pins, task, name),
      ...formerConsumerFilters(pins, name),
    ]),
    ...externalSourcesOf(task.spec).map((name) => externalVolumeFilter(pins, name)),
    ...sharedPathFilters(pins, task, names),
    ...((task.keptVolumes ?? []).length > 0 ? [keepsVolumes] : []),
  ];
  const isPlaced = (name: string): boolean =>
    pathOfPin(name) !== undefined || pins.locationOf(name).nodeIds.length > 0;
  if (names.every(isPlaced)) return filters;
  const supported: NodeFilter = {
    name: "capability",
    // A node without an Engine fails a later filter, which says so.
    passes: ({ node }) =>
      offersVolumes(node) || node.description?.engine.executors.includes("docker") !== true,
    explain: (nodes) => `missing plugin on ${nodes}`,
    details: "no executor that supports pinned volumes",
  };
  return [...filters, supported, ...sharerFilters(pins, task)];
}

/**
 * Why no task may start with the volume's data, as a phrase that follows the volume's name in a
 * message. `undefined` if tasks may start.
 */
export function blockedReasonOf(volume: Volume | undefined): string | undefined {
  switch (blockOf(volume)?.type) {
    case undefined:
      return undefined;
    case "overwritten":
      return "may be outdated, or have only a part of an import";
    case "interrupted":
    case "awaits-survey":
      return "may have newer data on another node";
    case "awaits-backup":
      return "waits for its data from a backup";
  }
}

/**
 * Keeps a task on its volume's node. The location is read on each call, because the first task of a
 * plan chooses it for the others.
 */
function volumeNodeFilter(pins: VolumePins, task: VolumeUser, name: string): NodeFilter {
  const home = pins.locationOf(name);
  if (isBlockedByMove(home) || home.isBlocked === true) {
    const reason = home.move ? undefined : blockedReasonOf(volumeNamed(pins.view, name));
    return rejectAllNodes(`volume ${name} ${reason ?? "is moving"}`);
  }
  if (conflictingCopies(home.copies, task.spec) !== undefined) {
    return rejectAllNodes(`volume ${name} has several copies`);
  }
  return {
    name: "volume",
    passes: ({ node }) => pins.allows(name, node.id),
    explain: (nodes) => `${placeText(name)} not on ${nodes}`,
  };
}

function rejectAllNodes(reason: string): NodeFilter {
  return { name: "volume", passes: () => false, explain: () => reason };
}

/** Names a volume or host path, such as `volume shop_data` or `path /srv/shop`. */
export function placeText(name: string): string {
  const path = pathOfPin(name);
  return path === undefined ? `volume ${name}` : `path ${path}`;
}

/**
 * Requires a node that has the external volume. A node that does not report its volumes rejects the
 * task itself.
 */
function externalVolumeFilter({ view }: VolumePins, name: string): NodeFilter {
  const nodeIds = new Set(copiesOf(view, name).map(({ node }) => node.id));
  return {
    name: "volume",
    passes: ({ node }) => nodeIds.has(node.id) || !wouldReport(node, name),
    explain: (nodes) => `external volume ${name} not on ${nodes}`,
    externalVolume: name,
  };
}

/**
 * Requires a node that can keep a replica's volumes. A custom executor, which reports no volumes,
 * would give the task an empty volume instead.
 */
const keepsVolumes: NodeFilter = {
  name: "capability",
  passes: ({ node }) =>
    node.description?.engine.volumes !== undefined ||
    node.description?.engine.executors.includes("docker") !== true,
  explain: (nodes) => `missing plugin on ${nodes}`,
  details: "no report of its volumes yet, which the volumes of images need",
};

function formerConsumerFilters({ view }: VolumePins, name: string): NodeFilter[] {
  const nodeIds = new Set(formerConsumersOf(view, name).map(({ nodeId }) => nodeId));
  if (nodeIds.size === 0) return [];
  const explain = (): string => `an earlier task still uses volume ${name}`;
  return [{ name: "volume", passes: ({ node }) => !nodeIds.has(node.id), explain }];
}

/**
 * Tasks that may still write to the volume although the orchestrator does not wait for them: their
 * service was removed, or their node was down. A new task must not share the data with them.
 */
export function formerConsumersOf(view: View, name: string): Task[] {
  return [...view.listBy("task", "volume", name)].filter((task) =>
    view.get("service", task.serviceId) === undefined
      ? mayStillRun(view, task)
      : task.stopCause === "node-down" && isStopping(view, task),
  );
}
