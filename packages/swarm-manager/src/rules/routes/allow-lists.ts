import type { ServiceSpec } from "@waggle/swarm-state";
import { parseIpv6, readRouteLabels } from "@waggle/swarm-state/internal";

/** Nodes also compare an IPv4 address in its IPv6 form, which is in `::ffff:0:0/96`. */
const MAPPED_IPV4 = { address: 0xffffn << 32n, bits: 96 };

/** Names each allow list that admits all IPv4 addresses without saying so. */
export function allowListWarnings({ labels }: ServiceSpec): readonly string[] {
  return readRouteLabels(labels).routes.flatMap(({ host, path, allow = [] }) => {
    const subnet = allow.find(containsAllIpv4);
    if (subnet === undefined || allow.includes("0.0.0.0/0")) return [];
    return (
      `${subnet} in the allow list of ${host}${path === "/" ? "" : path} also admits every IPv4 address.` +
      " For all public IPv6 addresses alone, write 2000::/3. If you mean both, add 0.0.0.0/0."
    );
  });
}

function containsAllIpv4(subnet: string): boolean {
  const [text = "", bits = "128"] = subnet.split("/");
  const address = parseIpv6(text);
  if (address === undefined || Number(bits) > MAPPED_IPV4.bits) return false;
  const hostBits = 128n - BigInt(bits);
  return address >> hostBits === MAPPED_IPV4.address >> hostBits;
}
