import { HostNetworkError } from "../errors.ts";
import {
  ID_LENGTH_MAX,
  IPV6_MTU_MIN,
  MTU_MAX,
  MTU_MIN,
  NAME_LENGTH_MAX,
  SIBLING_GROUP_MAX,
  VXLAN_ID_MAX,
} from "../limits.ts";
import type { Member, NetworkService, OverlayNetwork } from "../types.ts";
import { isKey } from "./encryption.ts";
import { isHostAddress, parseIpv4, parseSubnet } from "./ipv4.ts";
import { parseIpv6, parseIpv6Subnet } from "./ipv6.ts";

/** Checks a network on its own. */
export function checkNetwork(network: OverlayNetwork): void {
  const { id, vxlanId, subnet, address, mtu = MTU_MAX, ipv6Subnet } = network;
  checkId("network", id);
  const range = parseSubnet(subnet);
  if (range === undefined) {
    throw invalid(
      `network ${id}: subnet must be an IPv4 range such as 10.20.0.0/24, not ${subnet}`,
    );
  }
  const own = parseIpv4(address);
  if (own === undefined || !isHostAddress(range, own)) {
    throw invalid(`network ${id}: address must be one of ${subnet}, not ${address}`);
  }
  checkNames(`network ${id}`, network.domains ?? []);
  checkInteger(`network ${id}: hostsMtu`, network.hostsMtu ?? 1, [1, Number.MAX_SAFE_INTEGER]);
  checkInteger(`network ${id}: vxlanId`, vxlanId, [1, VXLAN_ID_MAX]);
  checkInteger(`network ${id}: mtu`, mtu, [
    ipv6Subnet === undefined ? MTU_MIN : IPV6_MTU_MIN,
    MTU_MAX,
  ]);
  if (ipv6Subnet === undefined) return;
  const { prefixLength = 128 } = parseIpv6Subnet(ipv6Subnet) ?? {};
  if (128 - prefixLength < 32 - range.prefixLength) {
    throw invalid(
      `network ${id}: ipv6Subnet must be an IPv6 range such as fd00:20::/64, at least as large as ${subnet}, not ${ipv6Subnet}`,
    );
  }
}

/** Checks a member on its own. */
export function checkMember({ id, host, hostKey, addresses, names }: Member): void {
  checkId("member", id);
  if (host !== undefined && !isIpAddress(host)) {
    throw invalid(`member ${id}: host must be an IP address, not ${host}`);
  }
  if (hostKey !== undefined && !isKey(hostKey)) {
    throw invalid(`member ${id}: hostKey must be 32 bytes in base64, not ${hostKey}`);
  }
  for (const { address, mac } of addresses) {
    checkAddress(`member ${id}: address`, address);
    if (mac !== undefined && !/^([0-9a-f]{2}:){5}[0-9a-f]{2}$/.test(mac)) {
      throw invalid(`member ${id}: mac must look like 02:42:0a:14:00:0b, not ${mac}`);
    }
  }
  checkNames(`member ${id}`, names);
}

/** Checks a service on its own. */
export function checkService({ id, addresses, ports, siblingGroup = 1 }: NetworkService): void {
  checkId("service", id);
  checkInteger(`service ${id}: siblingGroup`, siblingGroup, [1, SIBLING_GROUP_MAX]);
  for (const { virtualIp, names } of addresses) {
    if (virtualIp !== undefined) checkAddress(`service ${id}: virtualIp`, virtualIp);
    checkNames(`service ${id}`, names);
  }
  if (new Set(addresses.map(({ networkId }) => networkId)).size !== addresses.length) {
    throw invalid(`service ${id}: two addresses in one network`);
  }
  for (const { protocol, publishedPort, targetPort } of ports) {
    if (!["tcp", "udp"].includes(protocol)) {
      throw invalid(`service ${id}: protocol must be tcp or udp, not ${protocol}`);
    }
    checkInteger(`service ${id}: publishedPort`, publishedPort, [1, 65_535]);
    checkInteger(`service ${id}: targetPort`, targetPort, [1, 65_535]);
  }
}

/** Whether the text is accepted as the name of a member or service. */
export function isDnsName(text: string): boolean {
  const labels = text.split(".");
  return text.length <= NAME_LENGTH_MAX && labels.every(({ length }) => length > 0 && length <= 63);
}

/** Whether the text is accepted as the address of a host: IPv4, or IPv6 without a zone. */
export function isIpAddress(text: string): boolean {
  return (parseIpv4(text) ?? parseIpv6(text)) !== undefined;
}

export function invalid(message: string, reason?: "conflict"): HostNetworkError {
  return new HostNetworkError("invalid-argument", `${message}; nothing was changed`, { reason });
}

export function checkInteger(name: string, value: number, [min, max]: [number, number]): void {
  if (!Number.isSafeInteger(value) || value < min || value > max) {
    throw invalid(`${name} must be an integer from ${min} to ${max}, not ${value}`);
  }
}

function checkId(what: string, id: string): void {
  if (id === "" || id.length > ID_LENGTH_MAX) {
    throw invalid(`the id of a ${what} must have 1 to ${ID_LENGTH_MAX} characters`);
  }
}

export function checkAddress(name: string, address: string): void {
  if (parseIpv4(address) === undefined) {
    throw invalid(`${name} must be an IPv4 address, not ${address}`);
  }
}

function checkNames(owner: string, names: readonly string[]): void {
  for (const name of names) {
    if (!isDnsName(name)) throw invalid(`${owner}: "${name}" is not a valid DNS name`);
  }
}
