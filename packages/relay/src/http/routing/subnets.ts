import { BlockList, isIPv6 } from "node:net";

const lists = new WeakMap<readonly string[], BlockList>();

/** Whether the address is in one of the subnets, which must be valid. */
export function isInSubnets(subnets: readonly string[], address: string): boolean {
  if (subnets.length === 0) return false;
  return lists.getOrInsertComputed(subnets, toSubnetList).check(address, familyOf(address));
}

/** @throws if a subnet is invalid. */
export function toSubnetList(subnets: readonly string[]): BlockList {
  const list = new BlockList();
  for (const subnet of subnets) {
    const [, address = "", bits = isIPv6(address) ? 128 : 32] =
      /^([^/]+)(?:\/(\d+))?$/.exec(subnet) ?? [];
    list.addSubnet(address, Number(bits), familyOf(address));
  }
  return list;
}

function familyOf(address: string): "ipv4" | "ipv6" {
  return address.includes(":") ? "ipv6" : "ipv4";
}
