// Detects application clusters, such as etcd, among a stack's services. Compose cannot declare
// them. People write one as several services of one image, or as replicas with a volume each.
import type { ServiceSpec, StackService } from "@waggle/swarm-state";
import {
  groupBy,
  IMAGE_LABEL,
  imageRepository,
  isDataMount,
  storedImageDigest,
} from "@waggle/swarm-state/internal";
import { CLUSTER_MEMBERS_MAX } from "../limits.ts";

/** On a service of a stack: the name of its cluster, or `false` if it is in none. */
export const CLUSTER_LABEL = "waggle.cluster";

/** Services whose replicas keep a quorum together. Each replica is a member. */
export interface ServiceCluster {
  /** The service names, in the order of the revision. */
  readonly services: readonly string[];
  readonly size: number;
}

type Group = readonly StackService[];

/** The paths at which a service has volumes of its image. A revision does not show them. */
export type ImageVolumes = (service: string) => readonly string[];

export function recogniseClusters(services: Group, imageVolumes: ImageVolumes): ServiceCluster[] {
  const running = services.filter(({ spec }) => replicasOf(spec) > 0);
  const unlabelled = running.filter(({ spec }) => !(CLUSTER_LABEL in spec.labels));
  const series = groupsBy(unlabelled, seriesOf).filter((group) =>
    isClusterSeries(group, imageVolumes),
  );
  const isInSeries = (service: StackService): boolean =>
    series.some((group) => group.includes(service));
  const links = groupsBy(unlabelled, imageOf).flatMap((group) =>
    linksAmong(group).filter(([from, to]) => {
      // One cluster can be the client of another, as Patroni is of etcd.
      if (isInSeries(from) && isInSeries(to) && namedBy(to, [from]).length === 0) return false;
      // Such as a primary and its replica. The parts of an application have no data of their own.
      const targets = ownTargetsOf(to, group, imageVolumes);
      return ownTargetsOf(from, group, imageVolumes).some((target) => targets.includes(target));
    }),
  );
  const slotted = unlabelled.filter(hasDataPerSlot).map((service) => [service]);
  return joinGroups(running, [...labelledGroups(running), ...series, ...links, ...slotted])
    .map((group) => ({ services: group.map(({ spec }) => spec.name), size: sizeOf(group) }))
    .filter(({ size }) => size > 1 && size <= CLUSTER_MEMBERS_MAX);
}

/** The services outside of a cluster that have a member's image, and that this member names. */
export function namedOutsiders(services: Group, cluster: ServiceCluster): string[] {
  const unlabelled = services.filter(({ spec }) => !(CLUSTER_LABEL in spec.labels));
  const isMember = ({ spec }: StackService): boolean => cluster.services.includes(spec.name);
  const links = groupsBy(unlabelled, imageOf)
    .filter((group) => group.some(isMember))
    .flatMap(linksAmong);
  return [
    ...new Set(
      links.flatMap(([from, to]) => (isMember(from) && !isMember(to) ? to.spec.name : [])),
    ),
  ];
}

/** Merges the groups that share a service. The result has the order of `services`. */
export function joinGroups(services: Group, groups: readonly Group[]): Group[] {
  const groupOf = new Map<StackService, ReadonlySet<StackService>>();
  for (const group of groups) {
    const joined = new Set(group.flatMap((service) => [...(groupOf.get(service) ?? [service])]));
    for (const service of joined) groupOf.set(service, joined);
  }
  const grouped = services.filter((service) => groupOf.has(service));
  return [...groupBy(grouped, (service) => groupOf.get(service)).values()];
}

/** The groups that `x-cluster` gives. */
export function labelledGroups(services: Group): Group[] {
  const labelled = services.filter(
    ({ spec }) => (spec.labels[CLUSTER_LABEL] ?? "false") !== "false",
  );
  return [...groupBy(labelled, ({ spec }) => spec.labels[CLUSTER_LABEL]).values()];
}

/** Groups the services that have one replica by key. */
function groupsBy(services: Group, keyOf: (spec: ServiceSpec) => string): Group[] {
  const singles = services.filter(({ spec }) => replicasOf(spec) === 1);
  return [...groupBy(singles, ({ spec }) => keyOf(spec)).values()].filter(
    ({ length }) => length > 1 && length <= CLUSTER_MEMBERS_MAX,
  );
}

/**
 * The key of a series of services. It is the same for `nats`, `nats-2` and `nats-c`, even while
 * their images have different versions or builds.
 */
export function seriesOf(spec: ServiceSpec): string {
  return `${repositoryOf(spec)} ${spec.name.replace(/[_-]?\d+|[_-][a-z]$/g, "")}`;
}

/** The image without its version. Empty for a built image without a name. */
export function repositoryOf({ labels, task }: ServiceSpec): string {
  const image = labels[IMAGE_LABEL] ?? task.container.image;
  return storedImageDigest(image) === undefined ? imageRepository(image) : "";
}

function imageOf({ task: { container } }: ServiceSpec): string {
  return storedImageDigest(container.image) ?? container.image;
}

/**
 * Whether a series of services is a cluster. The members of Patroni and RabbitMQ do not name each
 * other. But unlike numbered workers, each has an identity.
 */
function isClusterSeries(group: Group, imageVolumes: ImageVolumes): boolean {
  const hasIdentity = (service: StackService): boolean =>
    service.spec.task.container.hostname !== "" ||
    ownTargetsOf(service, group, imageVolumes).length > 0;
  return (group.length > 2 && group.every(hasIdentity)) || linksAmong(group).length > 0;
}

/** Each pair of a service and another one that it names. */
function linksAmong(group: Group): (readonly [StackService, StackService])[] {
  return group.flatMap((from) => namedBy(from, group).map((to) => [from, to] as const));
}

/** The other services that the command or the variables of this one name. */
function namedBy(service: StackService, group: Group): Group {
  const { command, args, env } = service.spec.task.container;
  const words = new Set([...command, ...args, ...env].join(" ").split(/[^\w-]+/));
  const own = hostNamesOf(service);
  const isNamed = (name: string): boolean => words.has(name) && !own.includes(name);
  return group.filter((other) => hostNamesOf(other).some(isNamed));
}

/**
 * A service's host names, without their domain. The name of the image is left out: `postgres` is
 * also a user and a command.
 */
function hostNamesOf({ spec, networks }: StackService): string[] {
  const { hostname, image } = spec.task.container;
  const program = imageRepository(spec.labels[IMAGE_LABEL] ?? image).replace(/.*\//, "");
  return [spec.name, hostname, ...networks.flatMap(({ aliases }) => aliases)]
    .map((name) => name.replace(/\..*/, ""))
    .filter((name) => name !== "" && name !== program);
}

/** Where the service has a volume or path that no other service of the group has. */
function ownTargetsOf(service: StackService, group: Group, imageVolumes: ImageVolumes): string[] {
  const others = group.filter((other) => other !== service).flatMap(dataMountsOf);
  return dataMountsOf(service)
    .filter(({ source }) => source === "" || others.every((other) => other.source !== source))
    .map(({ target }) => target)
    .concat(imageVolumes(service.spec.name));
}

function hasDataPerSlot(service: StackService): boolean {
  return dataMountsOf(service).some(({ source }) => source.includes(".Task.Slot"));
}

function dataMountsOf({ spec }: StackService) {
  return (spec.task.container.mounts ?? []).filter(isDataMount);
}

function sizeOf(group: Group): number {
  return group.reduce((sum, { spec }) => sum + replicasOf(spec), 0);
}

export function replicasOf({ mode }: ServiceSpec): number {
  return mode.type === "replicated" ? mode.replicas : 0;
}
