import { type RevisionSpec, type View, volumeNamed } from "@waggle/swarm-state";
import { pinNamesOf } from "@waggle/swarm-state/internal";
import { meetsConstraints } from "../../../planner/placement.ts";
import { copiesOf, mayDiffer } from "../../../planner/volumes/copies.ts";
import { type Pin, VolumePins } from "../../../planner/volumes/pins.ts";
import { namedNode } from "../../../rules/format.ts";
import {
  type MeasureResult,
  type MeasureContext,
  bytesOf,
  isEmpty,
  measureData,
} from "../../volumes/measure.ts";
import type { StackData } from "../api.ts";
import { unknownNodesText } from "./locate.ts";
import { type DataLocation, dataLocationsOf } from "./data-locations.ts";
import { plannedStandbys, shorterHistoryWarnings } from "./standbys.ts";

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
  const warnings: string[] = [];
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
  for (const { name } of places) {
    warnings.push(...shorterHistoryWarnings(before, name, standbys));
  }
  const empty = data.filter(({ kind, startsEmpty }) => kind !== "path" && startsEmpty);
  const unknown = empty.length > 0 && unknownNodesText(before);
  if (unknown) {
    warnings.push(
      `${unknown} Any data of ${empty.map(({ name }) => name).join(" or ")} that they have stay untouched.`,
    );
  }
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
