import { isDeepStrictEqual } from "node:util";
import { isDnsName, isIpAddress } from "@waggle/host-network";
import type {
  NetworkService as HostService,
  Member,
  NetworkChange,
  NetworkState,
  OverlayNetwork,
} from "@waggle/host-network";
import type { NetworkUpdate } from "@waggle/swarm-agent";
import type {
  Network,
  NetworkAddress,
  NetworkMember,
  NetworkService,
  PortConfig,
} from "@waggle/swarm-state";
import { SmallestMtus } from "./smallest-mtus.ts";

type Items = NetworkUpdate["changed"];

/** Adds to the attachments of this node what only its Docker Engine knows: their DNS servers. */
class OwnAttachments {
  readonly #nodeId: string;
  readonly #members = new Map<string, NetworkMember>();

  constructor(nodeId: string) {
    this.#nodeId = nodeId;
  }

  /** Returns the changed items, with the known servers. */
  apply(changed: Items, removedIds: readonly string[]): Items {
    for (const id of removedIds) this.#members.delete(id);
    return changed.map((item) => {
      if (item.kind !== "member" || item.nodeId !== this.#nodeId) return item;
      if (item.containerId === undefined) return item;
      const member = { ...item, resolvers: this.#members.get(item.id)?.resolvers };
      this.#members.set(item.id, member);
      return member;
    });
  }

  replaceAll(items: Items): Items {
    const kept = new Set(items.map(({ id }) => id));
    return this.apply(
      items,
      [...this.#members.keys()].filter((id) => !kept.has(id)),
    );
  }

  /** Returns the attachment if it has changed. */
  setResolvers(at: NetworkAddress, servers: readonly string[]): NetworkMember | undefined {
    const before = [...this.#members.values()].find(
      ({ addresses: [own] }) => own?.networkId === at.networkId && own.address === at.address,
    );
    const resolvers = servers.length === 0 ? undefined : servers;
    if (before === undefined || isDeepStrictEqual(before.resolvers, resolvers)) return undefined;
    const member = { ...before, resolvers };
    this.#members.set(member.id, member);
    return member;
  }
}

const MTU_OPTION = "com.docker.network.driver.mtu";

/** Converts network updates from the managers into the state of `@waggle/host-network`. */
export interface NetworkTranslator {
  /** Converts a complete update into the complete state. */
  toState(changed: NetworkUpdate["changed"]): NetworkState;
  /** Converts an incremental update into a change. */
  toChange(update: Omit<NetworkUpdate, "complete">): NetworkChange;
  network(id: string): Network | undefined;
  /** The networks in which this node has an address. */
  ownNetworks(): Network[];
  /**
   * Sets the DNS servers of this node's attachment at this address. Returns the change, if it is
   * one.
   */
  withResolvers(address: NetworkAddress, servers: readonly string[]): NetworkChange | undefined;
}

export interface NetworkTranslatorOptions {
  readonly ownNodeId: string;
  /**
   * MTU of networks without the option for it. Default: derived from the network between the hosts.
   */
  readonly mtu: number | undefined;
}

/**
 * Creates the translator. The formats differ in two ways: in `@waggle/host-network`, this node's
 * own address is part of the network and not a member, and members on this node have no host.
 */
export function createNetworkTranslator({
  ownNodeId,
  mtu,
}: NetworkTranslatorOptions): NetworkTranslator {
  const networks = new Map<string, Network>();
  const ownAddresses = new Map<string, string>();
  const mtus = new SmallestMtus();
  const attachments = new OwnAttachments(ownNodeId);
  /**
   * Whether a service has asked for isolation. None does while the swarm can return to an earlier
   * release, which would not maintain the rules.
   */
  let isolates = false;

  const takeOwn = (member: NetworkMember): void => {
    ownAddresses.clear();
    for (const { networkId, address } of member.addresses) ownAddresses.set(networkId, address);
  };
  const overlay = (network: Network): OverlayNetwork[] => {
    const address = ownAddresses.get(network.id);
    if (address === undefined) return [];
    return [toNetwork(network, { address, mtu, hostsMtu: mtus.of(network.id), isolates })];
  };
  const take = (changed: NetworkUpdate["changed"]): void => {
    for (const item of changed) {
      if (item.kind === "network") networks.set(item.id, item);
      if (item.kind === "member" && item.id === ownNodeId) takeOwn(item);
      if (item.kind === "endpoint" && item.isIsolated === true) isolates = true;
    }
  };

  return {
    network: (id) => networks.get(id),
    ownNetworks: () => [...ownAddresses.keys()].flatMap((id) => networks.get(id) ?? []),
    withResolvers: (address, servers) => {
      const member = attachments.setResolvers(address, servers);
      return member && { members: { put: toMembers([member], ownNodeId) } };
    },
    toState: (changed) => {
      networks.clear();
      ownAddresses.clear();
      mtus.clear();
      mtus.apply(changed, []);
      take(changed);
      return {
        networks: [...networks.values()].flatMap(overlay),
        members: toMembers(attachments.replaceAll(changed), ownNodeId),
        services: toServices(changed, networks),
      };
    },
    toChange: ({ changed, removed }) => {
      const isolated = isolates;
      take(changed);
      const gone = (kind: string): string[] =>
        removed.flatMap((key) => (key.startsWith(`${kind}/`) ? [key.slice(kind.length + 1)] : []));
      for (const id of gone("network")) networks.delete(id);
      const isOwnChanged = changed.some((item) => item.id === ownNodeId);
      const ids = new Set(isOwnChanged || isolates !== isolated ? networks.keys() : []);
      for (const id of mtus.apply(changed, gone("member"))) ids.add(id);
      for (const item of changed) if (item.kind === "network") ids.add(item.id);
      const concerned = [...ids].flatMap((id) => networks.get(id) ?? []);
      const unreachable = changed.filter(isUnreachable).map(({ id }) => id);
      return {
        networks: { put: concerned.flatMap(overlay), remove: gone("network") },
        members: {
          put: toMembers(attachments.apply(changed, gone("member")), ownNodeId),
          remove: [...gone("member"), ...unreachable],
        },
        services: { put: toServices(changed, networks), remove: gone("endpoint") },
      };
    },
  };
}

/** What this node adds to a network. */
interface OwnSettings {
  readonly address: string;
  readonly mtu: number | undefined;
  readonly hostsMtu: number | undefined;
  readonly isolates: boolean;
}

function toNetwork(
  { id, vxlanId, subnet, ipv6Subnet, spec, encryptionStage }: Network,
  { address, mtu, hostsMtu, isolates }: OwnSettings,
): OverlayNetwork {
  const wanted = Number(spec.driver.options[MTU_OPTION] ?? mtu);
  return {
    id,
    vxlanId,
    subnet,
    internal: spec.internal,
    // The Engine answers reverse lookups for its own containers, with its name for the network.
    ...(spec.ingress
      ? { routingOnly: true, ...(isolates && { isolated: true }) }
      : { domains: [spec.name, `waggle-${id}`].filter(isDnsName) }),
    address,
    ...(!Number.isNaN(wanted) && { mtu: wanted }),
    ...(hostsMtu !== undefined && { hostsMtu }),
    ...(spec.encrypted === true && { encrypted: true }),
    ...(encryptionStage !== undefined && { encryptionStage }),
    ...(ipv6Subnet !== undefined && { ipv6Subnet }),
  };
}

/**
 * Whether the item is a member whose host has no usable IP address. A node that was restarted with
 * a host name as its address may still have tasks and containers. One such member would make the
 * host refuse all changes.
 */
function isUnreachable(item: NetworkUpdate["changed"][number]): boolean {
  return item.kind === "member" && !isIpAddress(item.host);
}

function toMembers(changed: NetworkUpdate["changed"], ownNodeId: string): Member[] {
  return changed.flatMap((item) =>
    item.kind === "member" && item.id !== ownNodeId && !isUnreachable(item)
      ? [toMember(item, ownNodeId)]
      : [],
  );
}

function toServices(
  changed: NetworkUpdate["changed"],
  networks: ReadonlyMap<string, Network>,
): HostService[] {
  return changed.flatMap((item) => (item.kind === "endpoint" ? [toService(item, networks)] : []));
}

function toMember(member: NetworkMember, ownNodeId: string): Member {
  const { id, nodeId, host, hostKey, addresses, names, aliases = [], resolvers, ready } = member;
  return {
    id,
    host: nodeId === ownNodeId ? undefined : host,
    ...(hostKey !== undefined && { hostKey }),
    addresses,
    names: aliases.length === 0 ? names : [...names, ...aliases],
    ...(resolvers !== undefined && { resolvers }),
    ready,
    ...(member.replica !== undefined && { replica: member.replica }),
    ...(member.isStandby === true && { standby: true }),
    ...roleOf(member),
  };
}

function roleOf({ serviceId, containerId, directNetworkId }: NetworkMember): Partial<Member> {
  if (containerId !== undefined) return containerId === "" ? {} : { groupId: containerId };
  if (serviceId === "") return { isHost: true };
  return directNetworkId === undefined ? { serviceId } : { serviceId, directNetworkId };
}

function toService(
  { id, networks, ports, siblingGroup, callsFromVirtualIp = false, isIsolated }: NetworkService,
  known: ReadonlyMap<string, Network>,
): HostService {
  const ingress = networks.find(({ networkId }) => known.get(networkId)?.spec.ingress === true);
  return {
    id,
    addresses: networks.map(({ networkId, names, virtualAddress }) => ({
      networkId,
      // Data from before 0.1.0 may have any text as an alias.
      names: names.filter(isDnsName),
      ...(virtualAddress === undefined ? {} : { virtualIp: virtualAddress }),
    })),
    ports: ingress === undefined ? [] : ports.flatMap((port) => toPort(port, ingress.networkId)),
    ...(siblingGroup !== undefined && { siblingGroup, callsFromVirtualIp }),
    ...(ingress !== undefined && isIsolated !== true && { exemptFromIsolation: true }),
  };
}

/** SCTP ports are refused when a service is created. */
function toPort(
  { protocol, publishedPort, targetPort }: PortConfig,
  networkId: string,
): HostService["ports"] {
  return protocol === "sctp" ? [] : [{ protocol, publishedPort, targetPort, networkId }];
}
