import type { Member, MemberAddress, NetworkService } from "../types.ts";
import type { OverlayNetwork, PublishedPort } from "../types.ts";
import type { BalancerSpec } from "./balancer.ts";
import { bridgeName, type HostConfig } from "./config.ts";
import { exemptVipResources } from "./derive-isolation.ts";
import { addressesIn } from "./directory.ts";
import { isIpv6, mappingOf } from "./ipv6.ts";
import { element, type Resource } from "./resource.ts";
import type { Family } from "./table.ts";

/** What the resources of a service depend on. */
export interface ServiceContext {
  readonly config: HostConfig;
  readonly networks: ReadonlyMap<string, OverlayNetwork>;
  /**
   * The addresses at which other programs listen on the port; `0.0.0.0` and `::` stand for all of
   * their family. Their traffic is not redirected.
   */
  readonly takenAt: (port: PublishedPort) => readonly string[];
}

/** A virtual IP or published port in one address family. */
export interface Frontend {
  /** The resources that it needs even without members. */
  readonly resources: readonly Resource[];
  readonly balancer: BalancerSpec;
}

/** The virtual IPs and published ports that a service has on this host. */
export function frontendsOf(service: NetworkService, context: ServiceContext): Frontend[] {
  const { config, networks } = context;
  return (["ip", "ip6"] as const).flatMap((family) => [
    ...service.addresses.flatMap(({ networkId, virtualIp }) => {
      const network = networks.get(networkId);
      if (network === undefined || virtualIp === undefined) return [];
      return (family === "ip" ? ipv4Vip : ipv6Vip)(virtualIp, network, config) ?? [];
    }),
    ...service.ports.flatMap((port) => publishedPortOf(port, family, context) ?? []),
  ]);
}

/** The resources of a service besides those of its frontends. */
export function serviceResources(
  { addresses, exemptFromIsolation = false }: NetworkService,
  { config, networks }: ServiceContext,
): Resource[] {
  return addresses.flatMap(({ networkId, virtualIp: address }) => {
    const network = networks.get(networkId);
    if (!exemptFromIsolation || network === undefined || address === undefined) return [];
    return exemptVipResources({ network, address }, config);
  });
}

function ipv4Vip(vip: string, network: OverlayNetwork, config: HostConfig): Frontend {
  const bridge = bridgeName(config, network.vxlanId);
  return {
    resources: [
      { kind: "address", device: bridge, address: `${vip}/32` },
      element("vip_addresses", vip),
    ],
    balancer: {
      chain: `vip-${vip}`,
      entries: [`${bridge} . ${vip}`, `lo . ${vip}`].map((key) => ["vips", key]),
      set: "vip_targets",
      key: vip,
      takesStandby: takesStandby(network),
      targetsOf: (member) => addressesIn(network.id, [member]),
    },
  };
}

function ipv6Vip(ipv4: string, network: OverlayNetwork, config: HostConfig): Frontend | undefined {
  const mapping = mappingOf(network);
  if (mapping === undefined) return undefined;
  const bridge = bridgeName(config, network.vxlanId);
  const vip = mapping.toIpv6(ipv4);
  return {
    // Unlike in IPv4, the virtual IP is not added to the bridge, because Docker removes all IPv6
    // addresses that it does not know.
    resources: [{ kind: "proxy", device: bridge, address: vip }, element("vip_addresses6", vip)],
    balancer: {
      chain: `vip6-${ipv4}`,
      entries: [["vips6", `${bridge} . ${vip}`]],
      set: "vip_targets6",
      key: vip,
      takesStandby: takesStandby(network),
      targetsOf: (member) => addressesIn(network.id, [member]).map((own) => mapping.toIpv6(own)),
    },
  };
}

/**
 * Fallback members get no external traffic: none through a published port, or a virtual IP of a
 * routing-only network.
 */
function takesStandby({ routingOnly }: OverlayNetwork): boolean {
  return routingOnly !== true;
}

function publishedPortOf(
  port: PublishedPort,
  family: Family,
  { networks, takenAt }: ServiceContext,
): Frontend | undefined {
  const { networkId, protocol, publishedPort, targetPort } = port;
  const isSix = family === "ip6";
  const network = networks.get(networkId);
  if (network === undefined || (isSix && network.ipv6Subnet === undefined)) return undefined;
  const taken = takenAt(port).filter((address) => isIpv6(address) === isSix);
  if (taken.includes(isSix ? "::" : "0.0.0.0")) return undefined;
  const six = isSix ? "6" : "";
  const key = `${protocol} . ${publishedPort}`;
  const inFamily = ({ networkId: id, address }: MemberAddress): string | undefined =>
    isSix ? mappingOf(networks.get(id) ?? network)?.toIpv6(address) : address;
  return {
    resources: [
      element(`published${six}`, key),
      ...taken.map((address) => element(`taken${six}`, `${address} . ${key}`)),
    ],
    balancer: {
      chain: `${protocol}${six}-${publishedPort}`,
      entries: [[`ports${six}`, key]],
      set: `${protocol}_targets${six}`,
      key: String(publishedPort),
      takesStandby: false,
      targetsOf: (member) => {
        const own = publishedAddress(member, networkId, networks);
        const address = own && inFamily(own);
        return address === undefined ? [] : [`${address} . ${targetPort}`];
      },
    },
  };
}

/**
 * The address at which a port that is published through this network reaches a member. For a
 * routing-only network, any other such network will do.
 */
function publishedAddress(
  { addresses }: Member,
  networkId: string,
  networks: ServiceContext["networks"],
): MemberAddress | undefined {
  const isRouting = (id: string): boolean => networks.get(id)?.routingOnly === true;
  return (
    addresses.find((each) => each.networkId === networkId) ??
    addresses.find((each) => isRouting(networkId) && isRouting(each.networkId))
  );
}
