import { type Node, type RevisionSpec, type View, volumeNamed } from "@waggle/swarm-state";
import { type HostPath, pathOfPin, pathsOverlap, STACK_LABEL } from "@waggle/swarm-state/internal";
import { precondition } from "../../../errors.ts";
import { deepEqual } from "../../../internal/deep-equal.ts";
import { meetsConstraints } from "../../../planner/placement.ts";
import { copiesOf, mayDiffer, whyUnknown } from "../../../planner/volumes/copies.ts";
import { placeText } from "../../../planner/volumes/filters.ts";
import { ownershipOf } from "../../../planner/volumes/ownership.ts";
import { isPlacedByPins, type Pin, VolumePins } from "../../../planner/volumes/pins.ts";
import type { PlannedReplica } from "../../../planner/volumes/shared-paths.ts";
import { NAMED_NODES_MAX } from "../../../rules/limits.ts";
import { changeText } from "../../../rules/newer-copies.ts";
import { howToColocate } from "../../../rules/volume-advice.ts";
import { abbreviateList, namedNode, nodeNames, sizeText } from "../../../rules/format.ts";
import type { HistoryContext } from "../../volumes/history.ts";
import { type MeasureResult, bytesOf, isEmpty, measureData } from "../../volumes/measure.ts";
import { requireNoUntrackedCopy } from "./untracked-copies.ts";
import { type DataLocation, dataLocationsOf } from "./data-locations.ts";

/** What the nodes said about data that has no pin yet. */
export interface LocatedData {
  readonly pins: readonly Pin[];
  readonly warnings: readonly string[];
  /** The paths at which the tasks may get the wrong files, in sentences. */
  readonly doubts: readonly string[];
}

interface NodeMeasurement {
  readonly node: Node;
  readonly answer: MeasureResult;
}

/**
 * Finds the node of all data whose location the state does not determine: a volume with several
 * copies, and a path of the host.
 * @throws ControlError `failed-precondition` if an external volume is missing, several copies have
 *   data, or a replica's data are on several nodes.
 */
export async function locateData(
  context: HistoryContext,
  view: View,
  content: RevisionSpec,
): Promise<LocatedData> {
  const homes = new VolumePins(view);
  const places = dataLocationsOf(view, content);
  await requireNoUntrackedCopy(context, view, places);
  for (const place of places) if (place.isExternal) requireExternal(homes, place);
  const queries = places.flatMap((place) =>
    nodesToQuery(homes, place).map((node) => ({
      node,
      of: place,
      place: place.path?.path ?? place.name,
    })),
  );
  const answers = await measureData(context, queries);
  const pins: Pin[] = [];
  const warnings: string[] = [];
  const doubts: string[] = [];
  for (const place of new Set(queries.map(({ of }) => of))) {
    const measurements = answers.filter(({ of }) => of === place);
    const node =
      place.path === undefined
        ? chooseCopy(view, place, measurements)
        : choosePath(
            { homes, places, warnings, doubts },
            { ...place, path: place.path },
            measurements,
          );
    if (node === undefined) continue;
    const { name, users } = place;
    const pin = { name, nodeId: node.id, isCreated: true, ...ownershipOf(users[0], name) };
    homes.plan(pin);
    pins.push(pin);
  }
  requireColocated(homes, places);
  return { pins, warnings, doubts };
}

function requireExternal(homes: VolumePins, { name, users }: DataLocation): void {
  const { view } = homes;
  if (homes.locationOf(name).isCreated || copiesOf(view, name).length > 0) return;
  const unknown = unknownNodesText(view);
  const elsewhere = ` If one of them has it, say so: \`swarm-node volume move ${name} NODE --no-copy\`.`;
  throw precondition(
    `service ${users[0].service.name}: no node has the external volume ${name}. Nothing changed. Correct its name, or create it on a` +
      ` node with \`docker volume create ${name}\`.${unknown && ` ${unknown}${elsewhere}`}`,
  );
}

/** A message about the nodes whose volumes are not known for sure. Empty if there is none. */
export function unknownNodesText(view: View): string {
  const reasons = [...view.list("node")].flatMap((node) => {
    const why = whyUnknown(node);
    return why === undefined ? [] : [`${namedNode(view, node.id).name} ${why}`];
  });
  if (reasons.length === 0) return "";
  const more = reasons.length - NAMED_NODES_MAX;
  return `These nodes cannot be asked: ${reasons.slice(0, NAMED_NODES_MAX).join("; ")}${more > 0 ? `; and ${more} more` : ""}.`;
}

function nodesToQuery(homes: VolumePins, { name, path, getsPin, users }: DataLocation): Node[] {
  const { nodeIds, copies = [], move } = homes.locationOf(name);
  if (!getsPin || nodeIds.length > 0 || move !== undefined) return [];
  const suits = (node: Node): boolean => users.every(({ spec }) => meetsConstraints(node, spec));
  if (path === undefined) {
    const suitable = copies.filter(({ node }) => suits(node));
    return mayDiffer(suitable) ? suitable.map(({ node }) => node) : [];
  }
  // After a pin was released, the user chooses the node.
  if (volumeNamed(homes.view, name)?.nodeId === "") return [];
  return [...homes.view.list("node")].filter(
    (node) => suits(node) && node.description?.engine.volumes !== undefined,
  );
}

function chooseCopy(
  view: View,
  { name }: DataLocation,
  measurements: readonly NodeMeasurement[],
): Node | undefined {
  const nonEmpty = measurements.filter(({ answer }) => !isEmpty(answer));
  if (nonEmpty.length <= 1) {
    return (nonEmpty[0] ?? measurements.find(({ answer }) => answer !== "missing"))?.node;
  }
  throw precondition(
    `volume ${name} has several copies: ${sizesText(view, nonEmpty)}. Nothing changed. Choose the one that counts:` +
      ` \`swarm-node volume move ${name} NODE --no-copy\`.`,
  );
}

/**
 * Chooses the node for a host path. The same path may be a folder of its own on each node, or
 * shared storage. So only copies that differ raise a doubt.
 */
function choosePath(
  {
    homes,
    places,
    warnings,
    doubts,
  }: { homes: VolumePins; places: readonly DataLocation[]; warnings: string[]; doubts: string[] },
  { path, users: [user] }: DataLocation & { readonly path: HostPath },
  measurements: readonly NodeMeasurement[],
): Node | undefined {
  const { view } = homes;
  const { service, slot } = path.replica;
  const existing = measurements.filter(({ answer }) => typeof answer === "object");
  const nonEmpty = existing.filter(({ answer }) => !isEmpty(answer));
  const silent = measurements
    .filter(({ answer }) => answer === "unknown")
    .map(({ node }) => node.id);
  if (silent.length > 0) {
    warnings.push(`It is unknown whether ${path.path} has data on ${nodeNames(view, silent)}.`);
  }
  const nodesOf = (isMeant: (other: number) => boolean): string[] =>
    places
      .filter(({ users }) =>
        users.some((each) => each.service.name === service && isMeant(each.slot)),
      )
      .flatMap(({ name }) => homes.locationOf(name).nodeIds);
  const sharers =
    slot === 1 ? homes.nodesSharing(path, user.service.labels[STACK_LABEL] ?? "") : [];
  const isBound =
    nodesOf((other) => other === slot).length > 0 ||
    measurements.some(({ node }) => sharers.includes(node.id));
  if (
    nonEmpty.some(({ answer }) => !deepEqual(answer, nonEmpty[0]?.answer)) ||
    (isBound && nonEmpty.length === 1 && !sharers.includes(nonEmpty[0]?.node.id ?? ""))
  ) {
    doubts.push(
      `${path.path} has files on ${sizesText(view, nonEmpty)}, and ${service} gets those of one node. To choose it, give ${service} a placement constraint.`,
    );
  }
  const best = commonEligibleNodes(places, path, nonEmpty.length > 0 ? nonEmpty : existing);
  if (isBound || (best.length === measurements.length && best.length > 1)) return undefined;
  const taken = nodesOf((other) => other !== slot);
  return best.find(({ node }) => !taken.includes(node.id))?.node;
}

/** The nodes on which all services with this path can run, if there are any. */
function commonEligibleNodes(
  places: readonly DataLocation[],
  { path, replica }: HostPath,
  measurements: readonly NodeMeasurement[],
): readonly NodeMeasurement[] {
  const sharers = places
    .filter((other) => other.path !== undefined && pathsOverlap(path, other.path.path))
    .flatMap(({ users }) => users);
  const suiting = measurements.filter(({ node }) =>
    sharers.every(({ spec }) => meetsConstraints(node, spec)),
  );
  return replica.slot === 1 && suiting.length > 0 ? suiting : measurements;
}

/**
 * Formats copy sizes, such as `a (41.5 MB, last changed 2027-01-15 08:01:30 UTC), b (size unknown)`
 */
function sizesText(view: View, measurements: readonly NodeMeasurement[]): string {
  return abbreviateList(measurements, NAMED_NODES_MAX, ({ node, answer }) => {
    const bytes = bytesOf(answer);
    const size = bytes === undefined ? "size unknown" : sizeText(bytes);
    const hasTime = typeof answer === "object" && answer.changedAtMs !== undefined;
    return `${namedNode(view, node.id).name} (${size}${hasTime ? `, ${changeText(answer)}` : ""})`;
  });
}

/**
 * Checks that each replica's data is on one node. Volumes get separated if one is moved or imported
 * while no service has both. A scheduled job would be deployed, and never run.
 * @throws ControlError `failed-precondition` if a replica has data on several nodes.
 */
export function requireColocated(homes: VolumePins, places: readonly DataLocation[]): void {
  for (const user of new Set(places.flatMap(({ users }) => users))) {
    const { name: service, mode } = user.service;
    if (!isPlacedByPins(user.service) || (mode.type === "replicated" && mode.replicas === 0)) {
      continue;
    }
    const placed = placedDataOf(homes, user);
    // Only volumes can be moved.
    const anchor = placed.find(({ name }) => pathOfPin(name) !== undefined) ?? placed[0];
    const apart = placed.find(({ nodeId }) => nodeId !== anchor?.nodeId);
    if (anchor === undefined || apart === undefined) continue;
    const [here, there] = [anchor, apart].map(
      ({ name, nodeId }) => `${placeText(name)} on ${namedNode(homes.view, nodeId).name}`,
    );
    throw precondition(
      `service ${service} can run on no node: it needs ${here} and ${there}. Nothing changed. ${howToColocate(homes.view, placed)}`,
    );
  }
}

/** Lists a replica's data with its nodes. A volume that is moving counts for its target. */
function placedDataOf(homes: VolumePins, user: PlannedReplica): { name: string; nodeId: string }[] {
  return homes.namesOf(user, { spec: user.service }).flatMap((name) => {
    const { nodeIds, move } = homes.locationOf(name);
    const nodeId = move?.toNodeId ?? nodeIds[0];
    return nodeId === undefined ? [] : [{ name, nodeId }];
  });
}
