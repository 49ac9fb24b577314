import { BlockList, isIPv4 } from "node:net";
import { at, entriesAt, listAt, numberAt, textAt } from "../../base/json.ts";
import { isNdots, readResolverOfNode, resolverSettingsOf } from "../../execution/resolver-file.ts";
import type { TaskNetwork } from "../../task-networks.ts";
import { DNS_LABEL } from "../labels.ts";
import { engineNetworkName } from "../networks/engine-networks.ts";
import type { AttachmentOptions, PreparedEndpoint, WantedEndpoint } from "./types.ts";

/**
 * Notifies the node's DNS server about a new container, and returns what the container needs
 * besides that server.
 */
export async function prepareDns(
  network: TaskNetwork,
  { dns }: WantedEndpoint,
  host: Pick<AttachmentOptions, "useResolvers">,
): Promise<Pick<PreparedEndpoint, "dnsSearch" | "labels">> {
  if (dns === undefined) return {};
  // A container cloned from another one already has the node's DNS server and the label.
  const hasOwn = dns.servers.length > 0 && dns.servers[0] !== network.gateway;
  if (hasOwn) await host.useResolvers?.(network, dns.servers);
  const { search, options } = resolverSettingsOf(dns, await readResolverOfNode());
  // With `ndots`, the Engine passes on only names with a dot. The node answers `NAME.waggle-ID` in
  // this network.
  const domain = engineNetworkName(network.networkId);
  return {
    ...(hasOwn && { labels: { [DNS_LABEL]: dns.servers.join() } }),
    ...(options.some(isNdots) && { dnsSearch: [...new Set([...search, domain])] }),
  };
}

/** The servers of `--dns`, from the Engine's details of a running container. */
export function ownServersOf(details: unknown, gateways: readonly string[]): readonly string[] {
  if (at(details, "Config", "Labels", DNS_LABEL) !== undefined) {
    return textAt(details, "Config", "Labels", DNS_LABEL).split(",");
  }
  const servers = listAt(details, "HostConfig", "Dns").map(String);
  if (!gateways.includes(servers[0] ?? "")) return servers;
  // The list begins with addresses of nodes. The label is absent without `--dns`, and on containers
  // from before 0.2.0.
  const subnets = new BlockList();
  for (const [, settings] of entriesAt(details, "NetworkSettings", "Networks")) {
    const address = textAt(settings, "IPAddress");
    if (isIPv4(address)) subnets.addSubnet(address, numberAt(settings, "IPPrefixLen"));
  }
  return servers.filter((server) => !subnets.check(server));
}
