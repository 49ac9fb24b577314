// Groups sibling services, which must see each other under one address. Servers such as Redis learn
// a peer's address both from its name and from its connections. If these differ, they see two
// peers.
import type {
  Change,
  NetworkService,
  RevisionSpec,
  Service,
  ServiceSpec,
} from "@waggle/swarm-state";
import type { Stack, StackService, View } from "@waggle/swarm-state";
import { followsCompose, groupBy } from "@waggle/swarm-state/internal";
import { hash } from "../../addressing/choose-address.ts";
import { latestContentOf } from "../../planner/clusters/lookup.ts";
import {
  joinGroups,
  labelledGroups,
  replicasOf,
  repositoryOf,
} from "../../planner/clusters/recognise.ts";
import { deployedServices } from "../../rules/stack-members.ts";

/** The number of each service's group, by its name. A revision never changes. */
const groupsByRevision = new WeakMap<RevisionSpec, ReadonlyMap<string, number>>();

/**
 * Returns the fields that describe a service's sibling group. Siblings are the services of a stack
 * with one image, in any version, or with one `x-cluster`.
 */
export function siblingFieldsOf(
  view: View,
  spec: ServiceSpec,
): Pick<NetworkService, "siblingGroup" | "callsFromVirtualIp"> {
  const content = followsCompose(spec) ? latestContentOf(view, spec) : undefined;
  const siblingGroup =
    content && groupsByRevision.getOrInsertComputed(content, numberGroups).get(spec.name);
  // The virtual IP of several replicas does not lead back to the caller.
  return siblingGroup === undefined
    ? {}
    : { siblingGroup, callsFromVirtualIp: replicasOf(spec) === 1 };
}

/**
 * Lists the services to describe again after a new revision. A new revision can give siblings to a
 * service that it does not change.
 */
export function servicesOfNewRevision(view: View, change: Change): readonly Service[] {
  const { object } = change;
  if (object.kind !== "stack") return [];
  const before = change.type === "update" ? (change.previous as Stack | undefined) : undefined;
  const isNew = before?.deployment.revisionId !== object.deployment.revisionId;
  return isNew ? deployedServices(view, object.name) : [];
}

function numberGroups(content: RevisionSpec): Map<string, number> {
  const services = content.services.filter(({ spec }) => !spec.mode.type.endsWith("job"));
  const byImage = groupBy(services, ({ spec }) => repositoryOf(spec)).values();
  const groups = joinGroups(services, [...byImage, ...labelledGroups(services)]);
  return new Map(
    groups.flatMap((group) => {
      if (group.length < 2 || usesTaskAddresses(group)) return [];
      const names = group.map(({ spec }) => spec.name);
      const number = (hash(names[0] ?? "") >>> 1) + 1;
      return names.map((name) => [name, number] as const);
    }),
  );
}

/**
 * Whether the siblings address each other as `tasks.NAME`, in which case each already has a single
 * address.
 */
function usesTaskAddresses(group: readonly StackService[]): boolean {
  const texts = group.flatMap(({ spec }) => {
    const { command, args, env } = spec.task.container;
    return [...command, ...args, ...env];
  });
  const named = new Set(texts.join(" ").match(/(?<=\btasks\.)[\w-]+/g));
  return group.some(({ spec, networks }) =>
    [spec.name, ...networks.flatMap(({ aliases }) => aliases)].some((name) => named.has(name)),
  );
}
