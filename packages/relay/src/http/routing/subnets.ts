import { BlockList, isIPv6 } from "node:net";

type Family = "ipv4" | "ipv6";

/** A list for each family, because a `BlockList` also finds every IPv4 address in `::/0`. */
type SubnetLists = Readonly<Record<Family, BlockList>>;

/** The IPv6 notation of IPv4 addresses, such as `::ffff:192.0.2.1`. */
const MAPPED_BITS = 96;
const MAPPED = new BlockList();
MAPPED.addSubnet("::ffff:0:0", MAPPED_BITS, "ipv6");

const lists = new WeakMap<readonly string[], SubnetLists>();

/** Whether the address is in one of the subnets of its family. The subnets must be valid. */
export function isInSubnets(subnets: readonly string[], address: string): boolean {
  if (subnets.length === 0) return false;
  const list = lists.getOrInsertComputed(subnets, toSubnetLists)[familyOf(address)];
  return list.check(address, notationOf(address));
}

/** @throws if a subnet is invalid. */
export function toSubnetLists(subnets: readonly string[]): SubnetLists {
  const result = { ipv4: new BlockList(), ipv6: new BlockList() };
  for (const subnet of subnets) {
    const [, address = "", bits = isIPv6(address) ? 128 : 32] =
      /^([^/]+)(?:\/(\d+))?$/.exec(subnet) ?? [];
    const notation = notationOf(address);
    const family = Number(bits) > MAPPED_BITS ? familyOf(address) : notation;
    result[family].addSubnet(address, Number(bits), notation);
  }
  return result;
}

function familyOf(address: string): Family {
  return notationOf(address) === "ipv4" || MAPPED.check(address, "ipv6") ? "ipv4" : "ipv6";
}

function notationOf(address: string): Family {
  return address.includes(":") ? "ipv6" : "ipv4";
}
