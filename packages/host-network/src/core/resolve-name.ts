import type { Member, OverlayNetwork } from "../types.ts";
import { type Asker, networkAt } from "./asker.ts";
import { addressClaim } from "./claims.ts";
import { mappingOf } from "./ipv6.ts";
import { nameKey, type NetworkModel } from "./model.ts";

/** The result of a lookup. */
export type Answer =
  | { readonly kind: "addresses"; readonly addresses: readonly string[] }
  | { readonly kind: "name"; readonly name: string }
  /** The name exists but has no record of the requested type. */
  | { readonly kind: "nothing" }
  /** The name would belong to these networks but does not exist. */
  | { readonly kind: "no-such-name" }
  /** Another DNS server must answer. */
  | { readonly kind: "not-ours" };

/** Where names are looked up. */
export interface Directory {
  readonly model: NetworkModel;
  readonly isReady: (member: Member) => boolean;
}

/** Resolves a name for the sender of a query. `type` is the DNS record type. */
export function resolveName(
  directory: Directory,
  { name, type }: { readonly name: string; readonly type: string },
  { networkIds }: Asker,
): Answer {
  const reverse = /^(\d+)\.(\d+)\.(\d+)\.(\d+)\.in-addr\.arpa$/i.exec(name);
  if (reverse !== null) {
    return resolveAddress(directory.model, reverse.slice(1).reverse().join("."), networkIds);
  }
  if (IPV6_REVERSE.test(name)) return resolveIpv6Address(directory.model, name, networkIds);
  for (const [networkId, plainName] of readingsOf(directory.model, name, networkIds)) {
    const found = addressesOf(directory, networkId, plainName);
    if (found === undefined) continue;
    const addresses =
      type === "A" ? found : otherRecords(directory.model, networkId, { type, found });
    return addresses.length > 0 ? { kind: "addresses", addresses } : { kind: "nothing" };
  }
  return { kind: "not-ours" };
}

/** What a name can mean, best first: itself in each network, then `NAME.DOMAIN` in the network with that domain. */
function* readingsOf(
  { networks }: NetworkModel,
  name: string,
  networkIds: readonly string[],
): Iterable<readonly [networkId: string, name: string]> {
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
): Answer {
  const number = BigInt(`0x${name.split(".", 32).reverse().join("")}`);
  for (const id of networkIds) {
    const network = model.networks.get(id);
    const address = network && mappingOf(network)?.toIpv4(number);
    if (address === "") return { kind: "no-such-name" };
    if (address !== undefined) return resolveAddress(model, address, [id]);
  }
  return { kind: "not-ours" };
}

/** `undefined` if the network does not have this name. */
function addressesOf(
  { model, isReady }: Directory,
  networkId: string,
  name: string,
): string[] | undefined {
  const services = model.servicesByName.get(nameKey(networkId, name));
  if (services.size > 0) {
    return [...services].flatMap((id) => {
      const own = model.services.get(id)?.addresses.find((each) => each.networkId === networkId);
      return own?.virtualIp === undefined ? readyAddresses(id) : [own.virtualIp];
    });
  }
  const ofTasks = /^tasks\.(.+)$/i.exec(name)?.[1];
  const tasksOf =
    ofTasks === undefined ? undefined : model.servicesByName.get(nameKey(networkId, ofTasks));
  if (tasksOf !== undefined && tasksOf.size > 0) return [...tasksOf].flatMap(readyAddresses);
  const members = model.membersByName.get(nameKey(networkId, name));
  if (members.size === 0) return undefined;
  // A member can be found before it is ready, but does not compete with the one that it will replace.
  const ready = addressesOfReady(members);
  return ready.length > 0 ? ready : [...members].flatMap(addressesOfMember);

  function readyAddresses(serviceId: string): string[] {
    return addressesOfReady(model.membersByService.get(serviceId));
  }

  function addressesOfReady(ids: ReadonlySet<string>): string[] {
    return [...ids].flatMap((id) => {
      const member = model.members.get(id);
      return member !== undefined && isReady(member) ? addressesOfMember(id) : [];
    });
  }

  function addressesOfMember(id: string): string[] {
    const all = model.members.get(id)?.addresses ?? [];
    return all.filter((each) => each.networkId === networkId).map(({ address }) => address);
  }
}

function resolveAddress(
  model: NetworkModel,
  address: string,
  networkIds: readonly string[],
): Answer {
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
