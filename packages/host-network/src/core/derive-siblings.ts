import type { Member, NetworkService, OverlayNetwork } from "../types.ts";
import { addressesIn } from "./directory.ts";
import { element, type Resource } from "./resource.ts";

/**
 * The resources of a member that make sibling services see each other's virtual IPs as source
 * addresses. It needs them before it is ready, since it already opens connections.
 */
export function siblingResources(
  member: Member,
  { addresses, siblingGroup, callsFromVirtualIp = false }: NetworkService,
  networks: ReadonlyMap<string, OverlayNetwork>,
): Resource[] {
  if (siblingGroup === undefined) return [];
  return addresses.flatMap(({ networkId, virtualIp }) => {
    const network = networks.get(networkId);
    if (network === undefined || network.routingOnly === true) return [];
    const isCaller = callsFromVirtualIp && virtualIp !== undefined;
    return addressesIn(networkId, [member]).flatMap((address) => [
      ...(member.host === undefined
        ? [element("sibling_groups", address, String(siblingGroup))]
        : []),
      ...(isCaller ? [element("sibling_sources", `${address} . ${siblingGroup}`, virtualIp)] : []),
    ]);
  });
}
