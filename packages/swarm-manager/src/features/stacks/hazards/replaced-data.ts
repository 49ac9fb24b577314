// Finds services that would start without their data. After a renamed volume or a forgotten
// override file, the old data stay on their node, and new ones begin beside them.
import { type Mount, type Service, type View, volumeNamed } from "@waggle/swarm-state";
import { imageRepository } from "@waggle/swarm-state/internal";
import { copiesOf } from "../../../planner/volumes/copies.ts";
import { ownVolumesOf } from "../../../planner/volumes/own-data.ts";
import { namedNode, nodeArgument, nodeNames } from "../../../rules/format.ts";
import { deployedServices } from "../../../rules/stack-members.ts";
import { isEmpty, measureData } from "../../volumes/measure.ts";
import type { Hazard } from "../api.ts";
import { dataLocationsOf } from "../data/data-locations.ts";
import { holdersOf, keepingAdvice } from "../data/unmounted-volumes.ts";
import { mayBeSuccessor } from "../successors.ts";
import type { TriedDeployment } from "./tried.ts";

/** Data that a service would leave. It is no hazard if they turn out to be empty. */
interface Departure {
  /** The name of a volume, or a path. */
  readonly place: string;
  readonly nodeIds: readonly string[];
  readonly message: string;
}

export async function replacedDataHazards(tried: TriedDeployment): Promise<Hazard[]> {
  const { context, request, views } = tried;
  const services = deployedServices(views.after, request.name);
  const byName = new Map(services.map((service) => [service.spec.name, service]));
  const added = services.filter(({ spec }) => !views.before.byName("service", spec.name));
  const departures = deployedServices(views.before, request.name).flatMap((old) => {
    // Only a service that is gone can have a successor with another name.
    const kept = byName.get(old.spec.name);
    const successors = kept ? [kept] : added.filter((next) => mayBeSuccessor(views, old, next));
    return [...leftMounts(tried, old, successors), ...leftImageVolumes(tried, old, successors)];
  });
  const queries = departures.flatMap(({ place, nodeIds }) =>
    nodeIds.flatMap((id) => views.before.get("node", id) ?? []).map((node) => ({ node, place })),
  );
  const answers = await measureData(context, queries);
  return departures
    .filter((each) => answers.some(({ place, answer }) => place === each.place && !isEmpty(answer)))
    .map(({ message }) => ({ code: "data-replaced", message }));
}

/** The volumes and paths that the service writes, and in whose place it gets others, or nothing. */
function leftMounts(
  { request, views }: TriedDeployment,
  old: Service,
  successors: readonly Service[],
): Departure[] {
  const { before } = views;
  const { name } = old.spec;
  const mounts = successors.flatMap(mountsOf);
  const isRemoved = !successors.some(({ spec }) => spec.name === name);
  return mountsOf(old).flatMap(({ type, source, target, readOnly }) => {
    const atTarget = mounts.filter((mount) => mount.target === target);
    const [next] = atTarget;
    if (readOnly || atTarget.some((mount) => mount.source === source)) return [];
    // The client judges a folder that becomes read-only files.
    if (next?.type === "bundle") return [];
    // A rollback also takes away the mounts that a later revision has added.
    const isMoved = mounts.some((mount) => mount.source === source);
    if (next === undefined && (isRemoved || isMoved || request.spec === undefined)) return [];
    const pin = type === "volume" ? source : pinOfPath(before, old, target);
    const nodeIds = pin === undefined ? [] : holdersOf(before, pin);
    const other = next === undefined ? "nothing" : next.source || `an empty ${next.type}`;
    const advises = type === "volume" && request.spec !== undefined;
    const message =
      `${name} has its data of ${target} in ${type === "volume" ? "volume" : "the path"} ${source} on ${nodeNames(before, nodeIds)}, but this plan mounts ${other} there.` +
      ` The data stay in ${source}.${advises ? ` ${keepingAdvice(source)}` : ""}`;
    return { place: source, nodeIds, message };
  });
}

/**
 * The volumes of the service's image that a first named volume hides, or that a new name of the
 * service leaves behind.
 */
function leftImageVolumes(
  { views: { before } }: TriedDeployment,
  old: Service,
  successors: readonly Service[],
): Departure[] {
  const { name, task } = old.spec;
  const repository = imageRepository(task.container.image);
  const next = successors.find(
    ({ spec }) => spec.name === name || imageRepository(spec.task.container.image) === repository,
  );
  if (next === undefined) return [];
  return ownVolumesOf(before, name, 1).flatMap(({ name: own, nodeId, isCreated, replica }) => {
    const target = replica?.target;
    const namedAt = (service: Service): Mount | undefined =>
      mountsOf(service).find((mount) => mount.target === target && mount.source !== "");
    // Where the service has a named volume or a path already, its own volume has older data.
    if (!isCreated || namedAt(old) !== undefined) return [];
    const mount = namedAt(next);
    const isFilled = mount?.type === "volume" && hasBeenCreated(before, mount.source);
    if (mount === undefined ? next.spec.name === name : isFilled) return [];
    const advice =
      mount?.type === "volume"
        ? `, and \`swarm-node volume import ${mount.source} data.tar --node ${nodeArgument(before, nodeId)}\` brings them here before you deploy`
        : "";
    const message =
      `${name} has its data of ${target} in volume ${own} on ${namedNode(before, nodeId).name}, and would start without them${next.spec.name === name ? "" : ` as ${next.spec.name}`}.` +
      ` \`swarm-node volume export ${own} -o data.tar\` gets them${advice}.`;
    return { place: own, nodeIds: [nodeId], message };
  });
}

function hasBeenCreated(view: View, name: string): boolean {
  return volumeNamed(view, name)?.isCreated === true || copiesOf(view, name).length > 0;
}

function pinOfPath(view: View, service: Service, target: string): string | undefined {
  return dataLocationsOf(view, { services: [service] }).find(
    ({ path }) => path?.replica.target === target,
  )?.name;
}

function mountsOf({ spec }: Service): readonly Mount[] {
  return spec.task.container.mounts ?? [];
}
