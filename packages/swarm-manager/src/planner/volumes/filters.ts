import { volumeNamed, VOLUMES_FEATURE } from "@waggle/swarm-state";
import type { Node, Service, Task, View, Volume, VolumeUser } from "@waggle/swarm-state";
import type { NodeFilter } from "../node-filters.ts";
import { isStopping, mayStillRun } from "../task-facts.ts";
import type { VolumePins } from "./pins.ts";
import { sharerFilters } from "./sharers.ts";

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
  const filters = names.flatMap((name) => [atHome(pins, name), ...afterFormerUsers(pins, name)]);
  if (names.every((name) => pins.homeOf(name).nodeIds.length > 0)) return filters;
  const supported: NodeFilter = {
    name: "capability",
    // A node without an Engine fails a later filter, which says so.
    passes: ({ node }) =>
      offersVolumes(node) || node.description?.engine.executors.includes("docker") !== true,
    explain: (nodes) => `missing plugin on ${nodes}`,
    details: "no support for pinned volumes: update the node",
  };
  return [...filters, supported, ...sharerFilters(pins, task)];
}

/** Why no task may start with the volume's data, to follow its name. `undefined` if tasks may. */
export function doubtOf(
  volume: Pick<Volume, "partialImportId" | "newerNodeId">,
): string | undefined {
  if (volume.newerNodeId !== undefined) return "may have newer data on another node";
  return volume.partialImportId && "may be outdated, or have only a part of an import";
}

/** Reads the home at each call: the first task of a plan chooses it for the others. */
function atHome(pins: VolumePins, name: string): NodeFilter {
  const home = pins.homeOf(name);
  if (home.move !== undefined || home.partialImportId !== undefined) {
    const state =
      (home.move ? undefined : doubtOf(volumeNamed(pins.view, name) ?? home)) ?? "is moving";
    return { name: "volume", passes: () => false, explain: () => `volume ${name} ${state}` };
  }
  return {
    name: "volume",
    passes: ({ node }) => pins.allows(name, node.id),
    explain: (nodes) => `volume ${name} not on ${nodes}`,
  };
}

function afterFormerUsers({ view }: VolumePins, name: string): NodeFilter[] {
  const nodeIds = new Set(formerUsersOf(view, name).map(({ nodeId }) => nodeId));
  if (nodeIds.size === 0) return [];
  const explain = (): string => `an earlier task still uses volume ${name}`;
  return [{ name: "volume", passes: ({ node }) => !nodeIds.has(node.id), explain }];
}

/**
 * Tasks that may still write to the volume although the orchestrator does not wait for them: their service was removed,
 * or their node was down. A new task must not share the data with them.
 */
export function formerUsersOf(view: View, name: string): Task[] {
  return [...view.listBy("task", "volume", name)].filter((task) =>
    view.get("service", task.serviceId) === undefined
      ? mayStillRun(view, task)
      : task.stopCause === "node-down" && isStopping(view, task),
  );
}
