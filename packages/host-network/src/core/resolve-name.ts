import type { Member, OverlayNetwork } from "../types.ts";
import { type DnsClient, networkAt } from "./dns-client.ts";
import { addressClaim } from "./claims.ts";
import { addressesIn, type ServiceDirectory, membersOf, servingMembers } from "./directory.ts";
import { mappingOf } from "./ipv6.ts";
import { nameKey, type NetworkModel } from "./model.ts";

/** The result of a lookup. */
export type LookupResult =
  /** With `isOrdered`, the first address must stay the first. */
  | {
      readonly kind: "addresses";
      readonly addresses: readonly string[];
      readonly isOrdered?: boolean;
    }
  | { readonly kind: "name"; readonly name: string }
  /** The name exists but has no record of the requested type. */
  | { readonly kind: "nothing" }
  /** The name would belong to these networks but does not exist. */
  | { readonly kind: "no-such-name" }
  /** Another DNS server must respond. */
  | { readonly kind: "not-ours" };

/** Resolves a name for the sender of a query. `type` is the DNS record type. */
export function resolveName(
  directory: ServiceDirectory,
  { name, type }: { readonly name: string; readonly type: string },
  { networkIds, member }: DnsClient,
): LookupResult {
  const reverse = /^(\d+)\.(\d+)\.(\d+)\.(\d+)\.in-addr\.arpa$/i.exec(name);
  if (reverse !== null) {
    return resolveAddress(directory.model, reverse.slice(1).reverse().join("."), networkIds);
  }
  if (IPV6_REVERSE.test(name)) return resolveIpv6Address(directory.model, name, networkIds);
  for (const candidate of nameCandidates(directory.model, name, networkIds)) {
    const [networkId, plainName] = candidate;
    const own =
      member?.replica === undefined ? undefined : addressesForReplica(directory, member, candidate);
    const found = own ?? addressesOf(directory, networkId, plainName);
    if (found === undefined) continue;
    const addresses =
      type === "A" ? found : otherRecords(directory.model, networkId, { type, found });
    if (addresses.length === 0) return { kind: "nothing" };
    return { kind: "addresses", addresses, ...(own && { isOrdered: true }) };
  }
  return { kind: "not-ours" };
}

type NameCandidate = readonly [networkId: string, name: string];

/**
 * What a name can mean, best first: itself in each network, then `NAME.DOMAIN` in the network with
 * that domain.
 */
function* nameCandidates(
  { networks }: NetworkModel,
  name: string,
  networkIds: readonly string[],
): Iterable<NameCandidate> {
  const searched = networkIds
    .flatMap((id) => networks.get(id) ?? [])
    .filter(({ routingOnly }) => routingOnly !== true)
    .sort(inOrderOfDocker);
  for (const { id } of searched) yield [id, name];
  for (const { id, domains = [] } of searched) {
    for (const domain of domains) {
      const ending = `.${domain.toLowerCase()}`;
      if (name.toLowerCase().endsWith(ending)) yield [id, name.slice(0, -ending.length)];
    }
  }
}

/** Internal networks last, otherwise by name. */
function inOrderOfDocker(a: OverlayNetwork, b: OverlayNetwork): number {
  const [ofA = "", ofB = ""] = [a.domains?.[0], b.domains?.[0]];
  return Number(a.internal) - Number(b.internal) || Number(ofA > ofB) - Number(ofA < ofB);
}

const IPV6_REVERSE = /^(?:[0-9a-f]\.){32}ip6\.arpa$/i;

/** The IPv6 addresses for the IPv4 addresses that were found, if they are asked for and exist. */
function otherRecords(
  model: NetworkModel,
  networkId: string,
  { type, found }: { readonly type: string; readonly found: readonly string[] },
): string[] {
  const network = type === "AAAA" ? model.networks.get(networkId) : undefined;
  const mapping = network && mappingOf(network);
  return mapping === undefined ? [] : found.map((address) => mapping.toIpv6(address));
}

function resolveIpv6Address(
  model: NetworkModel,
  name: string,
  networkIds: readonly string[],
): LookupResult {
  const number = BigInt(`0x${name.split(".", 32).reverse().join("")}`);
  for (const id of networkIds) {
    const network = model.networks.get(id);
    const address = network && mappingOf(network)?.toIpv4(number);
    if (address === "") return { kind: "no-such-name" };
    if (address !== undefined) return resolveAddress(model, address, [id]);
  }
  return { kind: "not-ours" };
}

/**
 * Resolves a name to its IPv4 addresses in one network. Returns `undefined` if the network does not
 * have the name.
 */
function addressesOf(
  directory: ServiceDirectory,
  networkId: string,
  name: string,
): string[] | undefined {
  const { model, isReady } = directory;
  const services = model.servicesByName.get(nameKey(networkId, name));
  if (services.size > 0) {
    return [...services].flatMap((id) => addressesOfService(directory, networkId, id));
  }
  const ofTasks = /^tasks\.(.+)$/i.exec(name)?.[1];
  const tasksOf =
    ofTasks === undefined ? [] : [...model.servicesByName.get(nameKey(networkId, ofTasks))];
  if (tasksOf.length > 0) {
    return tasksOf.flatMap((id) => addressesIn(networkId, servingMembers(directory, id)));
  }
  const members = membersOf(directory, model.membersNamed(networkId, name));
  if (members.length === 0) return undefined;
  // A member can be found before it is ready, but does not compete with the one that it will
  // replace.
  const ready = members.filter(isReady);
  return addressesIn(networkId, ready.length > 0 ? ready : members);
}

function addressesOfService(directory: ServiceDirectory, networkId: string, id: string): string[] {
  const { addresses = [] } = directory.model.services.get(id) ?? {};
  const { virtualIp } = addresses.find((each) => each.networkId === networkId) ?? {};
  if (virtualIp !== undefined) return [virtualIp];
  return addressesIn(networkId, servingMembers(directory, id));
}

/**
 * Resolves a name for a replica that itself has this name. Its own address comes first, so that it
 * can listen on the name, and check its own health. The others that have the name follow, since
 * clusters discover their members this way. `undefined` if it does not have the name.
 */
function addressesForReplica(
  directory: ServiceDirectory,
  self: Member,
  [networkId, name]: NameCandidate,
): string[] | undefined {
  const { serviceId = "", replica } = self;
  const key = nameKey(networkId, name);
  const services = directory.model.servicesByName.get(key);
  const members = directory.model.membersNamed(networkId, name);
  const own = addressesIn(networkId, [self]);
  if (own.length === 0 || !(services.has(serviceId) || members.has(self.id))) return undefined;
  const replicas = servingMembers(directory, serviceId).filter(
    (other) =>
      other.replica !== undefined &&
      other.replica !== replica &&
      (services.has(serviceId) || members.has(other.id)),
  );
  const others = [...services]
    .filter((id) => id !== serviceId)
    .flatMap((id) => addressesOfService(directory, networkId, id));
  return [...own, ...addressesIn(networkId, replicas), ...others];
}

function resolveAddress(
  model: NetworkModel,
  address: string,
  networkIds: readonly string[],
): LookupResult {
  const { id: networkId = "", domains = [] } = networkAt(model, address) ?? {};
  if (!networkIds.includes(networkId)) return { kind: "not-ours" };
  const owner = model.claims.get(addressClaim(networkId, address));
  const names =
    owner?.kind === "service"
      ? model.services.get(owner.id)?.addresses.find((each) => each.networkId === networkId)?.names
      : model.members.get(owner?.id ?? "")?.names;
  const name = names?.[0];
  return name === undefined
    ? { kind: "no-such-name" }
    : { kind: "name", name: [name, ...domains.slice(0, 1)].join(".") };
}
