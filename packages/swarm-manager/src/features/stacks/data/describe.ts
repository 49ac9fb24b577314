import { type RevisionSpec, type View, volumeNamed } from "@waggle/swarm-state";
import { pinNamesOf } from "@waggle/swarm-state/internal";
import { meetsConstraints } from "../../../planner/placement.ts";
import { copiesOf, mayDiffer } from "../../../planner/volumes/copies.ts";
import { ownVolumesOf } from "../../../planner/volumes/own-data.ts";
import { type Pin, VolumePins } from "../../../planner/volumes/pins.ts";
import { namedNode, nodeArgument, nodeNames } from "../../../rules/format.ts";
import {
  type MeasureResult,
  type MeasureContext,
  bytesOf,
  isEmpty,
  measureData,
} from "../../volumes/measure.ts";
import type { StackData } from "../api.ts";
import { unknownNodesText } from "./locate.ts";
import { newerCopyWarnings } from "./newer-copies.ts";
import { type DataLocation, dataLocationsOf } from "./data-locations.ts";
import { spreadReaderWarnings } from "./readers.ts";
import { endingStandbyWarnings, plannedStandbys } from "./standbys.ts";
import { failoverWarnings } from "./failover.ts";

/** The section of a plan on data. */
export interface DataSection {
  readonly data: readonly StackData[];
  readonly warnings: readonly string[];
}

/**
 * Says where each volume and host path of the revision is, and what it contains.
 * @param views The state before the deployment, and after the planners have placed its tasks.
 * @param found The pins that the deployment writes before it starts a task, and the paths that
 *   nodes can create.
 */
export async function describeData(
  context: MeasureContext,
  { before, after }: { readonly before: View; readonly after: View },
  content: RevisionSpec,
  found: { readonly pins: readonly Pin[]; readonly newPaths: readonly string[] },
): Promise<DataSection> {
  const [homesBefore, homes] = [new VolumePins(before), new VolumePins(after)];
  const isBound = (name: string): boolean =>
    homesBefore.locationOf(name).nodeIds.length > 0 || found.pins.some((pin) => pin.name === name);
  const places = dataLocationsOf(after, content).map((place) => {
    const { nodeIds } = homes.locationOf(place.name);
    const nodeId = place.getsPin && nodeIds.length === 1 ? nodeIds[0] : undefined;
    return { ...place, nodeId };
  });
  const answers = await measureData(
    context,
    places.flatMap(({ name, path, nodeId = "" }) => {
      const node = after.get("node", nodeId);
      return node === undefined ? [] : [{ node, name, place: path?.path ?? name }];
    }),
  );
  const byName = new Map(answers.map(({ name, answer }) => [name, answer]));
  const standbys = plannedStandbys(after, content, places);
  const warnings = [...standbys.warnings, ...failoverWarnings(after, content)];
  const data = places.map((place): StackData => {
    const { name, kind, path, users, nodeId } = place;
    const answer = byName.get(name) ?? "unknown";
    const copies = copiesOf(before, name);
    const wasCreated = homesBefore.locationOf(name).isCreated;
    const isHere = copies.some(({ node }) => nodeId === undefined || node.id === nodeId);
    const isNew = !wasCreated && !isHere && typeof answer !== "object";
    const startsEmpty = path === undefined ? isNew : !wasCreated && isEmpty(answer);
    const others =
      mayDiffer(copies) || !isHere ? copies.filter(({ node }) => node.id !== nodeId) : [];
    if (nodeId !== undefined && !found.newPaths.includes(path?.path ?? "")) {
      warnings.push(...problemsOf(before, { ...place, nodeId }, { answer, wasCreated }));
    }
    if (startsEmpty) warnings.push(...replacedVolumes(before, place));
    return {
      kind,
      name: path?.path ?? name,
      target: users[0].keptVolumes?.find((kept) => kept.name === name)?.target,
      services: users.map(({ service }) => service.name),
      isPinned: place.getsPin,
      node: nodeId === undefined ? undefined : namedNode(after, nodeId),
      isForecast: nodeId !== undefined && !isBound(name) && hasChoice(after, place, isBound),
      otherNodes: others.map(({ node }) => namedNode(after, node.id)),
      startsEmpty,
      bytes: bytesOf(answer),
      standbyEveryMs: standbys.everyMs.get(name),
      standbyKeepMs: standbys.keepMs.get(name),
    };
  });
  const own = new Set(content.services.map(({ spec }) => spec.name));
  // A service of another stack may still request the standby of a shared volume.
  for (const { name } of places.filter((place) =>
    own.has(volumeNamed(before, place.name)?.standby?.askedBy ?? ""),
  )) {
    const wish = { isWanted: standbys.wanted.has(name), keepMs: standbys.keepMs.get(name) };
    warnings.push(...endingStandbyWarnings(before, name, wish));
  }
  const empty = data.filter(({ kind, startsEmpty }) => kind !== "path" && startsEmpty);
  const unknown = empty.length > 0 && unknownNodesText(before);
  if (unknown) {
    warnings.push(
      `${unknown} If one of them has data of ${empty.map(({ name }) => name).join(" or ")}, do not apply this plan.`,
    );
  }
  warnings.push(
    ...(await newerCopyWarnings(context, before, places)),
    ...splitPathWarnings(after, places),
  );
  if (after.count("node") > 1) warnings.push(...spreadReaderWarnings(content.services));
  return { data, warnings };
}

/** Whether the first task that uses this data could be placed on more than one node. */
function hasChoice(
  view: View,
  { users }: DataLocation,
  isBound: (name: string) => boolean,
): boolean {
  if (users.some((user) => pinNamesOf(user).some(isBound))) return false;
  const suitable = [...view.list("node")].filter((node) =>
    users.every(({ spec }) => meetsConstraints(node, spec)),
  );
  return suitable.length > 1;
}

function problemsOf(
  view: View,
  { name, path, nodeId }: DataLocation & { readonly nodeId: string },
  { answer, wasCreated }: { readonly answer: MeasureResult; readonly wasCreated: boolean },
): string[] {
  const node = namedNode(view, nodeId).name;
  if (answer !== "missing") return [];
  if (path !== undefined) {
    return [
      `Node ${node} does not have ${path.path}, and does not create it. Create it there, or copy its files there.`,
    ];
  }
  const hasVanished = wasCreated && volumeNamed(view, name)?.move === undefined;
  return hasVanished
    ? [`Volume ${name} has vanished from node ${node}, so no task starts with it.`]
    : [];
}

/**
 * Warns when a new mount replaces an image's volume. A user who gives a database its first named
 * volume expects its data there.
 */
function replacedVolumes(view: View, { name, path, users }: DataLocation): string[] {
  return users.flatMap(({ service, slot, spec }) => {
    // Where the service has a named volume or a path already, its own volume has older data.
    const current = view.byName("service", service.name)?.spec.task.container.mounts ?? [];
    const mounts = spec.container.mounts
      ?.filter(({ source }) => source === (path?.path ?? name))
      .filter(
        ({ source, target }) =>
          !current.some(
            (old) => old.target === target && old.source !== "" && old.source !== source,
          ),
      );
    return ownVolumesOf(view, service.name, slot)
      .filter(
        (own) => own.isCreated && mounts?.some(({ target }) => target === own.replica?.target),
      )
      .map(
        (own) =>
          `${service.name} has its data of ${own.replica?.target ?? ""} in volume ${own.name}, and would start without them.` +
          ` \`swarm-node volume export ${own.name} -o data.tar\` gets them${path ? "" : `, and \`swarm-node volume import ${name} data.tar --node ${nodeArgument(view, own.nodeId)}\` brings them here before you deploy`}.`,
      );
  });
}

/** Warns about image volumes that are left behind. A renamed service does not take them along. */
export function leftVolumeWarnings(view: View, removed: readonly string[]): string[] {
  return removed
    .flatMap((service) => ownVolumesOf(view, service, 1))
    .filter(({ isCreated }) => isCreated)
    .map(
      ({ name, nodeId, replica }) =>
        `No service gets the data that ${replica?.service ?? ""} has in ${replica?.target ?? ""}.` +
        ` They stay in volume ${name} on ${namedNode(view, nodeId).name}.`,
    );
}

/**
 * Warns about services that mount the same path on different nodes. Under Compose, they would see
 * the same files.
 */
function splitPathWarnings(
  view: View,
  places: readonly (DataLocation & { readonly nodeId: string | undefined })[],
): string[] {
  const nodes = new Map<string, Set<string>>();
  for (const { path, nodeId } of places) {
    if (path !== undefined && nodeId !== undefined) {
      nodes.set(path.path, (nodes.get(path.path) ?? new Set<string>()).add(nodeId));
    }
  }
  return [...nodes]
    .filter(([, ids]) => ids.size > 1)
    .map(
      ([path, ids]) =>
        `Tasks use ${path} on ${nodeNames(view, [...ids])}. Unless that is shared storage, they see different files.`,
    );
}
