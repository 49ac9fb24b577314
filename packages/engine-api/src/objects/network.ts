import type { NetworkJson, SubnetJson, TaskNetworkJson, TextMap } from "@waggle/client";
import type { Network, NetworkAddress } from "@waggle/swarm-state";
import { ipv6AddressOf } from "@waggle/swarm-state/internal";
import { toTime } from "../json/times.ts";
import { writeMeta } from "./meta.ts";

export type NetworksById = ReadonlyMap<string, Network>;

export function networksById(networks: readonly Network[]): NetworksById {
  return new Map(networks.map((network) => [network.id, network]));
}

/** An address with the prefix length of its network, e.g. `10.0.1.5/24`. */
export function writeAddress(
  { networkId, address }: NetworkAddress,
  networks: NetworksById,
): string {
  const [, prefixLength] = networks.get(networkId)?.subnet.split("/") ?? [];
  return prefixLength === undefined ? address : `${address}/${prefixLength}`;
}

/**
 * The IPv6 address that belongs to an IPv4 address, with its prefix length. `undefined` if the
 * network has no IPv6.
 */
export function writeIpv6Address(
  address: string,
  network: Network | undefined,
): string | undefined {
  const own = network && ipv6AddressOf(network, address);
  return own && network.ipv6Subnet?.replace(/.*(?=\/)/, own);
}

/** The IPv4 address, and the IPv6 address if the network has IPv6. */
export function writeAddresses(address: NetworkAddress, networks: NetworksById): string[] {
  const ipv6 = writeIpv6Address(address.address, networks.get(address.networkId));
  return [writeAddress(address, networks), ...(ipv6 === undefined ? [] : [ipv6])];
}

/** A swarm network in the format of `docker network inspect`. */
export function writeNetwork(network: Network): NetworkJson {
  const { spec } = network;
  return {
    Name: spec.name,
    Id: network.id,
    Created: toTime(network.createdAtMs),
    Scope: "swarm",
    Driver: spec.driver.name,
    EnableIPv4: true,
    EnableIPv6: network.ipv6Subnet !== undefined,
    IPAM: { Driver: "default", Options: null, Config: writeSubnets(network) },
    Internal: spec.internal,
    Attachable: spec.attachable,
    Ingress: spec.ingress,
    ConfigFrom: { Network: "" },
    ConfigOnly: false,
    Containers: null,
    Options: writeOptions(network),
    Labels: spec.labels,
  };
}

/**
 * A predefined network of every Docker Engine. Services refer to it by name, so the name is also
 * the id.
 */
export function writeEngineNetwork(name: "host" | "bridge" | "none"): NetworkJson {
  return {
    Name: name,
    Id: name,
    Created: toTime(0),
    Scope: "swarm",
    Driver: name === "none" ? "null" : name,
    EnableIPv4: true,
    EnableIPv6: false,
    IPAM: { Driver: "default", Options: null, Config: [] },
    Internal: false,
    Attachable: false,
    Ingress: false,
    ConfigFrom: { Network: "" },
    ConfigOnly: false,
    Containers: {},
    Options: {},
    Labels: {},
  };
}

/** A network in the different format that tasks contain. */
export function writeNetworkObject(network: Network): TaskNetworkJson {
  const { spec } = network;
  const Configs = writeSubnets(network).map(({ IPRange, ...rest }) => ({
    ...rest,
    Range: IPRange,
  }));
  const ipam = { Driver: { Name: "default" }, Configs };
  return {
    ...writeMeta(network),
    Spec: {
      Name: spec.name,
      Labels: spec.labels,
      DriverConfiguration: { Name: spec.driver.name, Options: spec.driver.options },
      IPv6Enabled: spec.ipv6,
      Internal: spec.internal || undefined,
      Attachable: spec.attachable || undefined,
      Ingress: spec.ingress || undefined,
      IPAMOptions: ipam,
      Scope: "swarm",
    },
    DriverState: { Name: spec.driver.name, Options: writeOptions(network) },
    IPAMOptions: ipam,
  };
}

function writeSubnets(network: Network): SubnetJson[] {
  const { subnet, ipv6Subnet, spec } = network;
  const gateway = spec.addressing?.gateway ?? firstAddress(subnet);
  const ipv4 = { Subnet: subnet, IPRange: spec.addressing?.range, Gateway: gateway };
  if (ipv6Subnet === undefined) return [ipv4];
  return [ipv4, { Subnet: ipv6Subnet, Gateway: ipv6AddressOf(network, gateway) }];
}

/** The first usable address of the subnet. It is never assigned to a task. */
function firstAddress(subnet: string): string {
  const [address = ""] = subnet.split("/");
  const bytes = address.split(".").map(Number);
  return [...bytes.slice(0, 3), (bytes[3] ?? 0) + 1].join(".");
}

/** A network counts as encrypted once no node accepts plain frames. */
function writeOptions({ spec, vxlanId, encryptionStage }: Network): TextMap {
  return {
    "com.docker.network.driver.overlay.vxlanid_list": String(vxlanId),
    ...(spec.encrypted === true && encryptionStage !== "sending" && { encrypted: "" }),
    ...spec.driver.options,
  };
}
