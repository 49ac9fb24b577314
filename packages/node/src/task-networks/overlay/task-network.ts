import type { NetworkBridge } from "@waggle/host-network";
import type { TaskNetwork } from "@waggle/swarm-agent/docker";
import type { Network, NetworkAddress, Task } from "@waggle/swarm-state";
import { followsCompose, ingressAddressOf, ipv6AddressOf } from "@waggle/swarm-state/internal";
import { canRunFallbackDns } from "./fallback-dns.ts";

/**
 * What an executor needs to give a task this IPv4 address, and the IPv6 address that belongs to it.
 */
export function toTaskNetwork(
  network: Network,
  { ipv6, ...bridge }: NetworkBridge,
  address: string,
): TaskNetwork {
  const { id: networkId, engineRange } = network;
  // Without a fallback DNS server, add another node as a second server. That node may leave the
  // network, but is better than none.
  const dnsServers = canRunFallbackDns() ? [bridge.gateway] : bridge.dnsServers;
  const ipv4 = { ...bridge, networkId, address, engineRange, dnsServers };
  if (ipv6 === undefined) return ipv4;
  const toIpv6 = (each: string): string => ipv6AddressOf(network, each) ?? "";
  const [first = "", prefixLength] = engineRange.split("/");
  const range = `${toIpv6(first)}/${96 + Number(prefixLength)}`;
  return { ...ipv4, ipv6: { ...ipv6, address: toIpv6(address), engineRange: range } };
}

/**
 * The redirect for a task's ingress address, if any. Under Compose, a published port reaches a
 * server that listens only on its own name. So connections to the task's ingress address continue
 * to the address of that name: the one in its first network by name, with internal networks last.
 */
export function ingressRedirectOf(
  task: Pick<Task, "addresses" | "service" | "spec">,
  networkOf: (id: string) => Network | undefined,
): { readonly from: NetworkAddress; readonly to: string } | undefined {
  const { addresses = [], service } = task;
  const rankOf = ({ networkId }: NetworkAddress): string => {
    const { internal = false, name = "" } = networkOf(networkId)?.spec ?? {};
    return `${Number(internal)} ${name}`;
  };
  const from = ingressAddressOf(task);
  const [first] = addresses
    .filter((at) => at !== from)
    .sort((a, b) => (rankOf(a) < rankOf(b) ? -1 : 1));
  return followsCompose(service) && from && first ? { from, to: first.address } : undefined;
}
