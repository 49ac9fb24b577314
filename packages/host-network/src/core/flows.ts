import type { Member } from "../types.ts";
import { addressClaim, portClaim } from "./claims.ts";
import { type ServiceDirectory, servingMembers } from "./directory.ts";
import { contains, parseIpv4, parseSubnet } from "./ipv4.ts";
import { mappingOf, parseIpv6 } from "./ipv6.ts";
import type { NetworkModel } from "./model.ts";
import type { Steps } from "./steps.ts";
import type { Family } from "./table.ts";

/** An entry of the kernel's connection tracking. */
export interface Flow {
  /** Address and port of the client and of its destination, as an nftables key. */
  readonly key: string;
  /** The conntrack zone of the client's packets. */
  readonly zone: number;
  readonly client: string;
  readonly clientPort: number;
  readonly destination: string;
  readonly port: number;
  /** Where the packets go after translation. */
  readonly target: string;
  readonly isTranslated: boolean;
  /** The state of a TCP connection, such as `SYN_SENT`. */
  readonly state?: string | undefined;
  /** Whether the client has sent again after a response. */
  readonly isStream: boolean;
}

const ENTRY =
  /^.*?(?:([A-Z_]+) )?src=(\S+) dst=(\S+) sport=(\d+) dport=(\d+) (?:.*?zone-orig=(\d+) )?.*?src=(\S+) dst=\S+ sport=(\d+) (.*)$/gm;

/** Parses the output of `conntrack -L`. */
export function* readFlows(listing: string): Steps<Flow[]> {
  const flows: Flow[] = [];
  for (const match of listing.matchAll(ENTRY)) {
    const [, state, client = "", destination = "", ...rest] = match;
    const [clientPort, port, zone = "0", target = "", targetPort, flags = ""] = rest;
    flows.push({
      key: [client, clientPort, destination, port].join(" . "),
      zone: Number(zone),
      client,
      clientPort: Number(clientPort),
      destination,
      port: Number(port),
      target,
      state,
      isTranslated: target !== destination || targetPort !== port,
      isStream: flags.includes("[ASSURED]"),
    });
    yield;
  }
  return flows;
}

/** The UDP flows that no longer lead to a ready member. */
export interface StaleFlows {
  /** Flows to members that still run and may still respond. Streams come first. */
  readonly leaving: readonly Flow[];
  /** Addresses of removed members that still have flows. */
  readonly gone: ReadonlySet<string>;
  /**
   * One flow for each address and port of a service that clients used while the rules were missing.
   */
  readonly untranslated: readonly Flow[];
}

export interface FlowContext extends ServiceDirectory {
  /** IPv4 addresses of members that were just removed, maybe with their service. */
  readonly removed: ReadonlySet<string>;
  /** The addresses of this host. */
  readonly ownAddresses: ReadonlySet<string>;
}

export function* findStaleFlows(flows: readonly Flow[], context: FlowContext): Steps<StaleFlows> {
  const { model, isReady, removed, ownAddresses } = context;
  const locate = createLocator(model);
  const ownerOf = (address: string, kind: "member" | "service"): string | undefined => {
    const { networkId, ipv4 } = locate(address);
    const owner = model.claims.get(addressClaim(networkId, ipv4));
    return owner?.kind === kind ? owner.id : undefined;
  };
  const serving = new Map<string, ReadonlySet<Member>>();
  const isServingFallback = (member: Member, serviceId: string): boolean => {
    if (member.standby !== true) return false;
    const members = serving.getOrInsertComputed(
      serviceId,
      () => new Set(servingMembers(context, serviceId)),
    );
    return members.has(member);
  };
  const streams: Flow[] = [];
  const others: Flow[] = [];
  const gone = new Set<string>();
  const untranslated = new Map<string, Flow>();
  for (const flow of flows) {
    yield;
    const { destination, port, target } = flow;
    if (flow.isTranslated && removed.has(locate(target).ipv4)) gone.add(target);
    const serviceId =
      ownerOf(destination, "service") ??
      (ownAddresses.has(destination) ? model.claims.get(portClaim("udp", port))?.id : undefined);
    if (serviceId === undefined || gone.has(target)) continue;
    const member = model.members.get(ownerOf(target, "member") ?? "");
    if (!flow.isTranslated) untranslated.set(`${destination} ${port}`, flow);
    else if (member === undefined) gone.add(target);
    else if (
      member.serviceId !== serviceId ||
      !(isReady(member) || isServingFallback(member, serviceId))
    ) {
      (flow.isStream ? streams : others).push(flow);
    }
  }
  return { leaving: [...streams, ...others], gone, untranslated: [...untranslated.values()] };
}

/** The flows to the members with these IPv4 addresses, in either family. */
export function* flowsOf(
  members: ReadonlySet<string>,
  flows: readonly Flow[],
  model: NetworkModel,
): Steps<Flow[]> {
  const locate = createLocator(model);
  const found: Flow[] = [];
  for (const flow of flows) {
    if (members.has(locate(flow.target).ipv4)) found.push(flow);
    yield;
  }
  return found;
}

/** The addresses in the networks to which these flows were translated. */
export function* translatedTargets(flows: readonly Flow[], model: NetworkModel): Steps<string[]> {
  const locate = createLocator(model);
  const targets = new Set<string>();
  for (const { target, isTranslated } of flows) {
    if (isTranslated && !targets.has(target) && locate(target).networkId !== "") {
      targets.add(target);
    }
    yield;
  }
  return [...targets];
}

/** The addresses that belong to these IPv4 addresses of members in a family. */
export function addressesInFamily(
  family: Family,
  addresses: Iterable<string>,
  model: NetworkModel,
): string[] {
  if (family === "ip") return [...addresses];
  const locate = createLocator(model);
  return [...addresses].flatMap((address) => {
    const network = model.networks.get(locate(address).networkId);
    return (network && mappingOf(network)?.toIpv6(address)) ?? [];
  });
}

/** The IPv4 addresses among these that nothing has at present. */
export function unclaimed(addresses: Iterable<string>, model: NetworkModel): string[] {
  const locate = createLocator(model);
  return [...addresses].filter(
    (address) => model.claims.get(addressClaim(locate(address).networkId, address)) === undefined,
  );
}

/**
 * Returns a function that finds the network of an IPv4 or IPv6 address, and the IPv4 address of the
 * same member or service. For other addresses, `networkId` is empty.
 */
function createLocator(
  model: NetworkModel,
): (address: string) => { readonly networkId: string; readonly ipv4: string } {
  const networks = Array.from(model.networks.values(), (network) => ({
    networkId: network.id,
    subnet: parseSubnet(network.subnet),
    mapping: mappingOf(network),
  }));
  return (address) => {
    const four = parseIpv4(address);
    const six = four === undefined ? parseIpv6(address) : undefined;
    for (const { networkId, subnet, mapping } of networks) {
      if (four !== undefined && subnet !== undefined && contains(subnet, four)) {
        return { networkId, ipv4: address };
      }
      const ipv4 = six === undefined ? undefined : mapping?.toIpv4(six);
      if (ipv4 !== undefined) return { networkId, ipv4 };
    }
    return { networkId: "", ipv4: address };
  };
}
