import type { NetworkService } from "../types.ts";
import { addressesIn, type ServiceDirectory, membersOf } from "./directory.ts";
import { element, type Resource } from "./resource.ts";

/**
 * The resources that make sibling services see each other's virtual IPs as source addresses.
 * Includes members that are not ready, since they already open connections.
 */
export function siblingResources(service: NetworkService, directory: ServiceDirectory): Resource[] {
  const { id, addresses, siblingGroup, callsFromVirtualIp = false } = service;
  if (siblingGroup === undefined) return [];
  const members = membersOf(directory, directory.model.membersByService.get(id));
  const local = members.filter(({ host }) => host === undefined);
  return addresses.flatMap(({ networkId, virtualIp }) => {
    const network = directory.model.networks.get(networkId);
    if (network === undefined || network.routingOnly === true) return [];
    const callers = callsFromVirtualIp && virtualIp !== undefined ? members : [];
    return [
      ...addressesIn(networkId, local).map((address) =>
        element("sibling_groups", address, String(siblingGroup)),
      ),
      ...addressesIn(networkId, callers).map((address) =>
        element("sibling_sources", `${address} . ${siblingGroup}`, virtualIp),
      ),
    ];
  });
}
