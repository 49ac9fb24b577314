import type { NetworkBridge } from "@waggle/host-network";
import type { TaskNetwork } from "@waggle/swarm-agent/docker";
import type { Network } from "@waggle/swarm-state";
import { ipv6AddressOf } from "@waggle/swarm-state/internal";
import { hasLastingStandIn } from "./stand-in.ts";

/** What an executor needs to give a task this IPv4 address, and the IPv6 address that belongs to it. */
export function toTaskNetwork(
  network: Network,
  { ipv6, ...bridge }: NetworkBridge,
  address: string,
): TaskNetwork {
  const { id: networkId, engineRange } = network;
  // The second server is another node, which may leave the network. It is better than none.
  const dnsServers = hasLastingStandIn() ? [bridge.gateway] : bridge.dnsServers;
  const ipv4 = { ...bridge, networkId, address, engineRange, dnsServers };
  if (ipv6 === undefined) return ipv4;
  const toIpv6 = (each: string): string => ipv6AddressOf(network, each) ?? "";
  const [first = "", prefixLength] = engineRange.split("/");
  const range = `${toIpv6(first)}/${96 + Number(prefixLength)}`;
  return { ...ipv4, ipv6: { ...ipv6, address: toIpv6(address), engineRange: range } };
}
