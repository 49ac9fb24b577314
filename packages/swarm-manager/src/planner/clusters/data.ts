import type { Annotations, View, Volume } from "@waggle/swarm-state";
import { groupBy } from "@waggle/swarm-state/internal";
import { keptVolumesFor } from "../volumes/own-data.ts";
import { pinnedVolumesOf } from "../volumes/pins.ts";
import { allConsumersOf } from "../volumes/consumers.ts";
import { clusterOfService, latestContentOf } from "./lookup.ts";
import { replicasOf } from "./recognise.ts";

/** A member of a cluster with its pinned volumes and paths. */
export interface MemberData {
  /** As `Member.name`. */
  readonly name: string;
  /** Empty while the service does not exist. */
  readonly serviceId: string;
  readonly slot: number;
  readonly volumes: readonly Volume[];
}

/**
 * The data of all members of the service's cluster, also of those that have no task, or were scaled
 * to 0 manually.
 */
export function dataOfMembers(view: View, service: Annotations): MemberData[] {
  const names = clusterOfService(view, service)?.services;
  if (names === undefined) return [];
  const { services = [] } = latestContentOf(view, service) ?? {};
  return services.flatMap(({ spec }) => {
    if (!names.includes(spec.name)) return [];
    const current = view.byName("service", spec.name) ?? { id: "", spec };
    const length = Math.max(replicasOf(spec), replicasOf(current.spec));
    return Array.from({ length }, (_, at) => {
      const replica = { serviceId: current.id, slot: at + 1 };
      const task = { ...replica, nodeId: "", service: spec, spec: spec.task };
      const keptVolumes = keptVolumesFor(view, current, task);
      const name = length > 1 ? `${spec.name}.${replica.slot}` : spec.name;
      return { ...replica, name, volumes: pinnedVolumesOf(view, { ...task, keptVolumes }) };
    });
  });
}

/** The node that has the member's data, or to which they are moving. */
export function homeOfMember({ volumes: [volume] }: MemberData): string | undefined {
  return volume?.move?.toNodeId ?? volume?.nodeId;
}

/**
 * The members that would keep their data if these volumes of other members were replaced. Volumes
 * that all members share, such as one with certificates, do not count. Nor do those without data.
 */
export function otherMembersOf(view: View, names: readonly string[]): MemberData[] {
  const users = names.flatMap((name) => allConsumersOf(view, name));
  const byCluster = groupBy(users, ({ service }) => clusterOfService(view, service));
  return [...byCluster.values()].flatMap(([{ service }]) => {
    const all = dataOfMembers(view, service);
    const isOwn = ({ id, isCreated }: Volume): boolean =>
      isCreated && !all.every(({ volumes }) => volumes.some((each) => each.id === id));
    const members = all
      .map((member) => ({ ...member, volumes: member.volumes.filter(isOwn) }))
      .filter(({ volumes }) => volumes.length > 0);
    const others = members.filter(
      ({ volumes }) => !volumes.some(({ name }) => names.includes(name)),
    );
    return others.length < members.length ? others : [];
  });
}
