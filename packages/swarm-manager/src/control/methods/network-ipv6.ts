import type { Network, NetworkSpec, View } from "@waggle/swarm-state";
import { formatSubnet, type Subnet } from "../../addressing/ipv4.ts";
import {
  chooseIpv6Subnet,
  formatIpv6Subnet,
  type Ipv6Subnet,
  isUnicast,
  parseIpv6Subnet,
} from "../../addressing/ipv6.ts";
import { invalid, precondition } from "../../errors.ts";
import { IPV6_MTU_MIN, IPV6_PREFIX_MIN } from "../limits.ts";
import { isFree, refuseOverlap } from "./network-subnet.ts";

/**
 * The fields of a new network that concern IPv6.
 * @param subnet Its IPv4 subnet.
 * @throws ControlError `invalid-argument`, `failed-precondition`
 */
export function ipv6Fields(
  view: View,
  id: string,
  spec: NetworkSpec,
  subnet: Subnet,
): Pick<Network, "ipv6Subnet" | "overIpv6"> {
  const underlay = areNodesIpv6(view) ? { overIpv6: true } : {};
  if (spec.ipv6 !== true) {
    if (spec.ipv6Subnet !== undefined) throw invalid("a network with ipv6Subnet needs ipv6");
    return underlay;
  }
  if (Number(spec.driver.options["com.docker.network.driver.mtu"]) < IPV6_MTU_MIN) {
    throw invalid(`a network with IPv6 needs an MTU of at least ${IPV6_MTU_MIN}`);
  }
  if (spec.ipv6Subnet === undefined) return { ...underlay, ipv6Subnet: allocateSubnet(view, id) };
  const ipv6Subnet = formatIpv6Subnet(readSubnet(spec.ipv6Subnet, subnet));
  refuseOverlap(view, ipv6Subnet);
  return { ...underlay, ipv6Subnet };
}

function allocateSubnet(view: View, networkId: string): string {
  const chosen = chooseIpv6Subnet(networkId, (subnet) => isFree(view, subnet));
  if (chosen !== undefined) return chosen;
  throw precondition(
    "no free IPv6 subnet was found in fd00::/8, because nodes or networks use it. Nothing changed. Give an IPv6 subnet with --subnet",
  );
}

function readSubnet(text: string, ipv4: Subnet): Ipv6Subnet {
  const subnet = parseIpv6Subnet(text);
  if (subnet === undefined) throw invalid(`ipam configuration: invalid subnet ${text}`);
  if (!isUnicast(subnet)) {
    throw invalid(`ipam configuration: subnet ${text} must be a part of fc00::/7 or 2000::/3`);
  }
  const prefixMax = 96 + ipv4.prefixLength;
  if (subnet.prefixLength >= IPV6_PREFIX_MIN && subnet.prefixLength <= prefixMax) return subnet;
  throw invalid(
    `ipam configuration: subnet ${text} has an unsupported size: use /${IPV6_PREFIX_MIN} to /${prefixMax}, so that it has an address for each one of ${formatSubnet(ipv4)}`,
  );
}

/**
 * Whether all managers have IPv6 addresses, and no node could join a network between IPv4
 * addresses.
 */
function areNodesIpv6(view: View): boolean {
  const managers = [...view.listBy("node", "role", "member")];
  return (
    managers.length > 0 &&
    managers.every(({ manager }) => manager?.address.startsWith("[") === true) &&
    view.countBy("node", "mode", "overlay-over-ipv4") === 0
  );
}
