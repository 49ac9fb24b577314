import { indexEntry as anyIndexEntry } from "../../../core/table.ts";
import { pinNamesOf } from "../../mounts/host-paths.ts";
import { isMountedVolume, localSourcesOf } from "../../mounts/local-volumes.ts";
import { artifactsOf } from "../../objects/artifact.ts";
import type { NetworkAddress } from "../../objects/network-address.ts";
import type { Network } from "../../objects/network.ts";
import { type Node, offersOverlay } from "../../objects/node.ts";
import type { SwarmObject } from "../../objects/object.ts";
import { secretsOfRoute } from "../../objects/route.ts";
import type { Service } from "../../objects/service.ts";
import { shownDesiredState, type Task, type TaskState } from "../../objects/task.ts";
import type { Volume } from "../../objects/volume.ts";
import { networkSubnetKeys, subnetKeys } from "./subnet-index.ts";
import { textKeys } from "./text-index.ts";

/**
 * The indexes of {@link View.listBy}:
 *
 * | index | key | finds |
 * | --- | --- | --- |
 * | `service`, `node` | an id | tasks of the service or node; volumes of the node |
 * | `replica` | `replicaKey`; `SERVICE.SLOT` | tasks of the replica, including ended ones; its own volumes and paths |
 * | `state` | `new`, `pending`; `down`; `moving`, `standby`; `deploying` | tasks that wait for the scheduler; nodes that are down; volumes with a move, with a standby; stacks with a deployment in progress |
 * | `desired` | a value of `shownDesiredState` | tasks with the desired state |
 * | `role` | `manager`, `worker`; `member` | nodes with the desired role; nodes in the Raft group |
 * | `running` | an id | running tasks of the service |
 * | `job` | `jobKey` | tasks of the job's run that should run now or soon |
 * | `network` | an id | tasks, nodes and services in the network |
 * | `address` | `addressKey` | tasks, nodes and services with the address; the node of an attachment |
 * | `attachment` | an id | the node with the attachment |
 * | `subnet` | see `subnet-index.ts` | nodes with routes or addresses in a subnet; networks that overlap it |
 * | `port` | `portKey` | services that publish the port |
 * | `host` | a host name; `*` | services with a route for the name; with any route |
 * | `mode` | `global`, `replicated`, `global-job`, `replicated-job`, `ingress`; `overlay`, `overlay-over-ipv4`, `relay` | services of the mode; the ingress networks, also retired ones; nodes with overlay networks, with those between IPv4 addresses, or with only a relay |
 * | `secret`, `config` | an id | services that use it, in tasks or routes |
 * | `artifact` | a digest | tasks, services and revisions that name the artifact, also in a previous spec |
 * | `blob` | a digest | artifacts with the blob |
 * | `label` | `NAME`, `NAME=VALUE` | nodes, services, networks, secrets and configs with the label; volumes by their owner, as `STACK_LABEL=OWNER` |
 * | `engine-label` | `NAME`, `NAME=VALUE` | nodes whose Engine has the label |
 * | `id-part`, `name-part` | one of `textKeys` | networks whose id or name contains the key |
 * | `volume` | a name; `mountedKey`; `{{` | tasks with the local volume or path; nodes that have it; services that name it, perhaps as a template; services that give it a driver; services with a template for a name |
 * | `standby` | the id of a node or a store | volumes that have their standby copy there, or get the next one |
 * | `vxlan` | a VXLAN id | the network with this VXLAN id |
 */
export type IndexName =
  | "service"
  | "node"
  | "replica"
  | "state"
  | "desired"
  | "role"
  | "running"
  | "job"
  | "network"
  | "address"
  | "attachment"
  | "subnet"
  | "port"
  | "host"
  | "mode"
  | "secret"
  | "config"
  | "artifact"
  | "blob"
  | "label"
  | "engine-label"
  | "id-part"
  | "name-part"
  | "volume"
  | "standby"
  | "vxlan";

/** The label with which the docker command line marks the objects of a stack. */
export const STACK_LABEL = "com.docker.stack.namespace";

/** Identifies a replica by its slot, or in a global service (slot 0) by its node. */
export function replicaKey(task: Pick<Task, "serviceId" | "slot" | "nodeId">): string {
  return `${task.serviceId}/${task.slot === 0 ? task.nodeId : task.slot}`;
}

/** Key of a volume that a driver or a mount provides. */
export function mountedKey(name: string): string {
  return `mounted/${name}`;
}

/** Key of a volume of which a node has a standby copy. */
export function storedKey(name: string): string {
  return `stored/${name}`;
}

/** Identifies a run of a job. */
export function jobKey(serviceId: string, iteration: number): string {
  return `${serviceId}/${iteration}`;
}

/** Key of an address in a network. */
export function addressKey({ networkId, address }: NetworkAddress): string {
  return `${networkId}/${address}`;
}

/** Key of a published port, e.g. `tcp/8080`. */
export function portKey(port: {
  readonly protocol: string;
  readonly publishedPort: number;
}): string {
  return `${port.protocol}/${port.publishedPort}`;
}

const indexEntry: (index: IndexName, key: string) => string = anyIndexEntry;

/** Whether {@link View.listBy} finds the object under this key. */
export function hasIndexKey(object: SwarmObject, index: IndexName, key: string): boolean {
  return indexEntries(object).includes(indexEntry(index, key));
}

/** All index entries of an object, without duplicates. */
export function indexEntries(object: SwarmObject): readonly string[] {
  switch (object.kind) {
    case "task":
      return entriesOfTask(object);
    case "node":
      return entriesOfNode(object);
    case "service":
      return [...new Set(entriesOfService(object)), ...entriesOfLabels(object.spec.labels)];
    case "network":
      return [...entriesOfNetwork(object), ...entriesOfLabels(object.spec.labels)];
    case "revision": {
      const digests = object.spec.services.flatMap(({ spec }) => artifactsOf(spec.task.container));
      return Array.from(new Set(digests), (digest) => indexEntry("artifact", digest));
    }
    case "stack":
      return object.deployment.state === "deploying" ? [indexEntry("state", "deploying")] : [];
    case "artifact":
      return object.blobs.map(({ digest }) => indexEntry("blob", digest));
    case "volume":
      return entriesOfVolume(object);
    case "secret":
    case "config":
      return entriesOfLabels(object.spec.labels);
    default:
      return [];
  }
}

/**
 * Returns the index entries for labels. A label name containing `=` is not searchable, because `=`
 * ends the name in a key.
 */
function entriesOfLabels(
  labels: Readonly<Record<string, string>>,
  index: IndexName = "label",
): string[] {
  return Object.entries(labels)
    .filter(([name]) => !name.includes("="))
    .flatMap(([name, value]) => [indexEntry(index, name), indexEntry(index, `${name}=${value}`)]);
}

function entriesOfVolume({ nodeId, move, owner, replica, standby }: Volume): string[] {
  const entries = [indexEntry("node", nodeId)];
  if (move !== undefined) entries.push(indexEntry("state", "moving"));
  if (standby !== undefined) entries.push(indexEntry("state", "standby"));
  const stores = [standby?.target, standby?.copy].flatMap((store) => store ?? []);
  const earlierIds = standby?.earlier?.map(({ storeId }) => storeId) ?? [];
  const ids = [...stores.flatMap((store) => [store.nodeId, store.storeId]), ...earlierIds];
  for (const { from, to = from } of standby?.transfers ?? []) ids.push(from.storeId, to.storeId);
  for (const id of new Set(ids)) entries.push(indexEntry("standby", id));
  if (owner !== undefined) entries.push(indexEntry("label", `${STACK_LABEL}=${owner}`));
  if (replica !== undefined) {
    entries.push(indexEntry("replica", `${replica.service}.${replica.slot}`));
  }
  return entries;
}

function entriesOfTask(task: Task): string[] {
  const entries = entriesOfAddresses(task.addresses);
  for (const id of task.relayNetworkIds ?? []) entries.push(indexEntry("network", id));
  for (const digest of artifactsOf(task.spec.container)) {
    entries.push(indexEntry("artifact", digest));
  }
  for (const name of pinNamesOf(task)) entries.push(indexEntry("volume", name));
  entries.push(indexEntry("replica", replicaKey(task)));
  if (task.serviceId !== "") entries.push(indexEntry("service", task.serviceId));
  entries.push(indexEntry("desired", shownDesiredState(task)), ...entriesOfProgress(task));
  if (isActiveInJob(task)) {
    entries.push(indexEntry("job", jobKey(task.serviceId, task.jobIteration)));
  }
  return entries;
}

/**
 * The entries that change while a task is assigned and started. Leaves out the node if `other` has
 * it too.
 */
function entriesOfProgress({ nodeId, serviceId, status: { state } }: Task, other?: Task): string[] {
  const entries = nodeId === "" || nodeId === other?.nodeId ? [] : [indexEntry("node", nodeId)];
  if (isWaiting(state)) entries.push(indexEntry("state", state));
  if (state === "running") entries.push(indexEntry("running", serviceId));
  return entries;
}

function isActiveInJob(task: Task): task is Task & { readonly jobIteration: number } {
  const { jobIteration, desiredState } = task;
  return jobIteration !== undefined && (desiredState === "running" || desiredState === "ready");
}

function entriesOfNode(node: Node): string[] {
  const { addresses, attachments = [], status, spec, description } = node;
  const entries = entriesOfAddresses(addresses);
  for (const key of subnetKeys(node)) entries.push(indexEntry("subnet", key));
  for (const each of attachments) {
    entries.push(indexEntry("address", addressKey(each)), indexEntry("attachment", each.id));
  }
  if (status.state === "down") entries.push(indexEntry("state", "down"));
  const mode = networkModeOf(node);
  if (mode !== undefined) entries.push(indexEntry("mode", mode));
  if (description?.engine.networks?.includes("overlay") === true) {
    entries.push(indexEntry("mode", "overlay-over-ipv4"));
  }
  for (const name of new Set(description?.engine.volumes?.items.map((volume) => volume.name))) {
    entries.push(indexEntry("volume", name));
  }
  for (const name of new Set(description?.engine.volumes?.stored?.map((volume) => volume.name))) {
    entries.push(indexEntry("volume", storedKey(name)));
  }
  entries.push(indexEntry("role", spec.role));
  if (node.manager !== undefined) entries.push(indexEntry("role", "member"));
  return [
    ...entries,
    ...entriesOfLabels(spec.labels),
    ...entriesOfLabels(description?.engine.labels ?? {}, "engine-label"),
  ];
}

function networkModeOf({ description }: Node): "overlay" | "relay" | undefined {
  if (description !== undefined && offersOverlay(description.engine)) return "overlay";
  return description?.engine.relay === undefined ? undefined : "relay";
}

/**
 * Whether a task waits for the scheduler. Only these states and `running` are indexed; others
 * change often and are never searched.
 */
function isWaiting(state: TaskState): boolean {
  return state === "new" || state === "pending";
}

function entriesOfAddresses(addresses: readonly NetworkAddress[] = []): string[] {
  return addresses.flatMap((address) => [
    indexEntry("network", address.networkId),
    indexEntry("address", addressKey(address)),
  ]);
}

function entriesOfNetwork(network: Network): string[] {
  const { id, vxlanId, spec } = network;
  return [
    indexEntry("vxlan", String(vxlanId)),
    ...(spec.ingress ? [indexEntry("mode", "ingress")] : []),
    ...networkSubnetKeys(network).map((key) => indexEntry("subnet", key)),
    ...textKeys(id).map((key) => indexEntry("id-part", key)),
    ...textKeys(spec.name).map((key) => indexEntry("name-part", key)),
  ];
}

function* entriesOfService({ spec, previousSpec, endpoint }: Service): Generator<string> {
  const { container, networks = [] } = spec.task;
  yield indexEntry("mode", spec.mode.type);
  for (const { id } of container.secrets ?? []) yield indexEntry("secret", id);
  for (const { id } of container.configs ?? []) yield indexEntry("config", id);
  for (const { task } of previousSpec === undefined ? [spec] : [spec, previousSpec]) {
    for (const digest of artifactsOf(task.container)) yield indexEntry("artifact", digest);
  }
  for (const source of localSourcesOf(spec.task)) yield indexEntry("volume", source);
  if (localSourcesOf(spec.task).some((source) => source.includes("{{"))) {
    yield indexEntry("volume", "{{");
  }
  for (const { source } of container.mounts?.filter(isMountedVolume) ?? []) {
    yield indexEntry("volume", mountedKey(source));
  }
  for (const { networkId } of networks) yield indexEntry("network", networkId);
  yield* entriesOfAddresses(endpoint?.virtualAddresses);
  for (const port of endpoint?.ports ?? spec.endpoint?.ports ?? []) {
    if (port.publishedPort !== 0) yield indexEntry("port", portKey(port));
  }
  for (const route of endpoint?.routes ?? []) {
    yield indexEntry("host", route.host);
    yield indexEntry("host", "*");
    for (const { id } of secretsOfRoute(route)) yield indexEntry("secret", id);
  }
}

/**
 * The index entries of two versions of an object, without those that both surely have. A fast path
 * for assignments and status updates, the most common changes.
 */
export function entriesToCompare(
  before: SwarmObject,
  after: SwarmObject,
): readonly [before: readonly string[], after: readonly string[]] {
  if (before.kind === "task" && after.kind === "task" && differInProgressOnly(before, after)) {
    return [entriesOfProgress(before, after), entriesOfProgress(after, before)];
  }
  if (before.kind === "node" && after.kind === "node" && hasSameEntries(before, after)) {
    return [[], []];
  }
  return [indexEntries(before), indexEntries(after)];
}

function differInProgressOnly(before: Task, after: Task): boolean {
  return (
    hasSameAddresses(before, after) &&
    before.relayNetworkIds?.join() === after.relayNetworkIds?.join() &&
    before.spec === after.spec &&
    // The labels of the service can be part of a volume's name.
    before.service === after.service &&
    before.keptVolumes?.map(nameOf).join() === after.keptVolumes?.map(nameOf).join() &&
    before.slot === after.slot &&
    (before.slot !== 0 || before.nodeId === after.nodeId) &&
    before.serviceId === after.serviceId &&
    before.jobIteration === after.jobIteration &&
    before.desiredState === after.desiredState &&
    shownDesiredState(before) === shownDesiredState(after)
  );
}

function nameOf({ name }: { readonly name: string }): string {
  return name;
}

function hasSameEntries(before: Node, after: Node): boolean {
  return (
    (before.status.state === "down") === (after.status.state === "down") &&
    before.attachments === after.attachments &&
    before.spec === after.spec &&
    before.description === after.description &&
    (before.manager === undefined) === (after.manager === undefined) &&
    hasSameAddresses(before, after)
  );
}

function hasSameAddresses(
  { addresses: before = [] }: AddressHolder,
  { addresses: after = [] }: AddressHolder,
): boolean {
  return (
    before === after ||
    (before.length === after.length &&
      before.every(
        ({ networkId, address }, at) =>
          networkId === after[at]?.networkId && address === after[at].address,
      ))
  );
}

type AddressHolder = Pick<Task, "addresses">;
