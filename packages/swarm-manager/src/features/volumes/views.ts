import { hasEnded, volumeNamed } from "@waggle/swarm-state";
import type { Labels, Node, Service, Task, View, Volume } from "@waggle/swarm-state";
import {
  mountedKey,
  pathOfPin,
  replicaKey,
  STACK_LABEL,
  taskReasonOf,
} from "@waggle/swarm-state/internal";
import { createStandbyReader } from "../../planner/failover/status.ts";
import { byAge, type ReplicaName } from "../../planner/replicas.ts";
import { isLive } from "../../planner/task-predicates.ts";
import { copiesOf, wouldReport } from "../../planner/volumes/copies.ts";
import { keptVolumesFor } from "../../planner/volumes/own-data.ts";
import { consumersOf, unpinnedVolume } from "../../planner/volumes/pins.ts";
import { createGroupNamer } from "../../planner/volumes/consumers.ts";
import { NAMED_VOLUMES_MAX } from "../../rules/limits.ts";
import { untrackedStoresOf } from "../../rules/copy-stores.ts";
import type { VolumeListRequest, VolumeView, WaitingTask } from "./api.ts";
import type { MeasureContext } from "./measure.ts";
import { withMeasuredCopies } from "./measured-copies.ts";

export async function listVolumes(
  context: MeasureContext,
  view: View,
  { all = false, withSizes = false, stack, names }: VolumeListRequest = {},
): Promise<VolumeView[]> {
  const isWanted = ({ name }: Volume): boolean =>
    names?.includes(name) !== false &&
    (stack === undefined ||
      servicesOf(view, name).some(({ spec }) => spec.labels[STACK_LABEL] === stack));
  const readers = createReaders(context, view);
  const pinned = [...view.list("volume")]
    .filter(isWanted)
    .map((volume) => volumeView(context, view, volume, readers));
  const unpinned = unpinnedVolumes(view, { all })
    .filter(isWanted)
    .map((volume) => ({ ...volumeView({}, view, volume), isUnpinned: true }));
  const views = [...pinned.filter(isWorthListing), ...unpinned];
  return withSizes ? withMeasuredCopies(context, view, views) : views;
}

/** The volumes of one list share them, so that each service is read only once. */
interface VolumeReaders {
  readonly groupNameOf: (volume: Volume) => string;
  readonly standbyOf: (volume: Volume) => VolumeView["standby"];
}

function createReaders({ clock }: MeasureContext, view: View): VolumeReaders {
  const standbyOf = createStandbyReader(view, clock?.now() ?? Date.now());
  return { groupNameOf: createGroupNamer(view), standbyOf };
}

export function volumeView(
  context: MeasureContext,
  view: View,
  volume: Volume,
  { groupNameOf, standbyOf }: VolumeReaders = createReaders(context, view),
): VolumeView {
  const services = servicesOf(view, volume.name);
  const otherStores = [...(volume.standby?.earlier ?? []), ...untrackedStoresOf(view, volume.name)];
  return {
    volume,
    group: volume.nodeId === "" ? undefined : groupNameOf(volume),
    standby: standbyOf(volume),
    waiting: waitingTasksOf(view, volume),
    labels: labelsOf(services, volume.name),
    otherStores: otherStores.length === 0 ? undefined : otherStores,
    services: services.map(({ spec }) => spec.name).sort(),
    copies: nodesWith(view, volume.name).map(({ id }) => ({ nodeId: id })),
  };
}

/** The labels with which one of these services would create the volume. */
export function labelsOf(services: readonly Service[], name: string): Labels | undefined {
  const mounts = services.flatMap(({ spec }) => spec.task.container.mounts ?? []);
  return mounts.find(({ source }) => source === name)?.volume?.labels;
}

/** The services that mount the volume. */
export function servicesOf(view: View, name: string): Service[] {
  const services = new Set(
    [name, mountedKey(name)].flatMap((key) => [...view.listBy("service", "volume", key)]),
  );
  // If the volume's name comes from a template or from a Dockerfile `VOLUME`, the service's spec
  // does not contain it. Only the service's tasks do.
  for (const task of view.listBy("task", "volume", name)) {
    const service = view.get("service", task.serviceId);
    if (service !== undefined && (isLive(task) || service.jobStatus !== undefined)) {
      services.add(service);
    }
  }
  const keeper = imageVolumeOwnerOf(view, name);
  if (keeper !== undefined) services.add(keeper);
  return [...services];
}

/**
 * The service whose next task will reuse this image volume (a Dockerfile `VOLUME`). The task index
 * does not find a service that is global or scaled to 0.
 */
function imageVolumeOwnerOf(view: View, name: string): Service | undefined {
  const { replica } = volumeNamed(view, name) ?? {};
  const service = view.byName("service", replica?.service ?? name.split(".0.")[0] ?? "");
  if (service === undefined || (replica?.slot ?? 1) > 1) return undefined;
  const { task: spec, mode } = service.spec;
  const replicas =
    mode.type === "global" ? [...view.tasksOfService(service.id)] : [{ slot: 1, nodeId: "" }];
  const keeps = ({ slot, nodeId }: ReplicaName): boolean =>
    keptVolumesFor(view, service, { slot, nodeId, spec })?.some((each) => each.name === name) ===
    true;
  return replicas.some(keeps) ? service : undefined;
}

/** The nodes that report the volume. For those that cannot, the pin says whether they have it. */
export function nodesWith(view: View, name: string): Node[] {
  const { nodeId = "", isCreated = false, formerNodeIds = [] } = volumeNamed(view, name) ?? {};
  const nodeIdsOfPin = isCreated ? [nodeId, ...formerNodeIds] : formerNodeIds;
  const cannotReport = (node: Node): boolean =>
    pathOfPin(name) !== undefined || !wouldReport(node, name);
  const silent = nodeIdsOfPin.flatMap((id) => view.get("node", id) ?? []).filter(cannotReport);
  return [...new Set([...copiesOf(view, name).map(({ node }) => node), ...silent])];
}

/** Whether to list the volume. A removed volume keeps its object while ended tasks reference it. */
function isWorthListing({
  volume,
  services,
  standby,
  otherStores,
  copies = [],
}: VolumeView): boolean {
  const { nodeId, move, failure } = volume;
  const hasStatus =
    move !== undefined || failure !== undefined || (standby ?? otherStores) !== undefined;
  return nodeId !== "" || hasStatus || services.length > 0 || copies.length > 0;
}

/**
 * Lists the volumes that have no pin. Without `all`, only those of which a node has a standby copy.
 * After losing a swarm, users need these to recover from the surviving copies.
 */
function unpinnedVolumes(view: View, { all }: { readonly all: boolean }): Volume[] {
  const names = new Set<string>();
  for (const { description } of view.list("node")) {
    const { items = [], stored = [] } = description?.engine.volumes ?? {};
    for (const { name } of all ? [...items, ...stored] : stored) names.add(name);
  }
  return [...names]
    .filter((name) => volumeNamed(view, name) === undefined)
    .map((name) => unpinnedVolume(name));
}

/**
 * Lists the tasks that mount the volume and should run but do not: one for each service replica, up
 * to `NAMED_VOLUMES_MAX`.
 */
export function waitingTasksOf(view: View, { name, sinceMs }: Volume): WaitingTask[] {
  const replicas = new Map<string, Task[]>();
  for (const task of consumersOf(view, name).toSorted(byAge)) {
    if (task.desiredState !== "remove") {
      replicas.set(replicaKey(task), [...(replicas.get(replicaKey(task)) ?? []), task]);
    }
  }
  const hasFailed = ({ status }: Task): boolean =>
    ["failed", "rejected"].includes(status.state) && status.appliedAtMs >= sinceMs;
  const waiting = [...replicas.values()].flatMap((tasks): WaitingTask[] => {
    const last = tasks.at(-1);
    if (last === undefined || last.status.state === "running") return [];
    const isWanted = isLive(last) && !hasEnded(last);
    const isFailedReplica = last.jobIteration === undefined && hasFailed(last);
    if (!isWanted && !isFailedReplica) return [];
    const { state, error, message } = last.status;
    const missingDisk = taskReasonOf(last.status) === "waits-for-disk" ? message : "";
    const problem = missingDisk || error || tasks.findLast(hasFailed)?.status.error;
    return [{ service: last.service.name, state, problem }];
  });
  return waiting.slice(0, NAMED_VOLUMES_MAX);
}
