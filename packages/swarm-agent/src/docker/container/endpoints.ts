import type { NetworkReference } from "@waggle/swarm-state";
import { macOf } from "@waggle/swarm-state/internal";
import { sortInternalLast, type TaskNetwork } from "../../task-networks.ts";
import { engineNetworkName } from "../networks/engine-networks.ts";

/** The connection of a container to one network of the Engine. */
export interface Endpoint {
  readonly network: string;
  readonly config: object;
}

/** @param apiMinor Minor version of the Engine's API: 41 means 1.41. */
export function endpointsOf(
  networks: readonly TaskNetwork[],
  apiMinor: number,
  references: readonly NetworkReference[] = [],
): readonly Endpoint[] {
  return sortInternalLast(networks).map(({ networkId, address, ipv6 }, index) => ({
    network: engineNetworkName(networkId),
    config: {
      IPAMConfig: { IPv4Address: address, ...(ipv6 && { IPv6Address: ipv6.address }) },
      DriverOpts: references.find((each) => each.networkId === networkId)?.driverOptions,
      ...(apiMinor >= 44 ? { MacAddress: macOf(address) } : {}),
      ...(apiMinor >= 48 && index === 0 ? { GwPriority: 1 } : {}),
    },
  }));
}

/**
 * Number of endpoints that a request to create a container can have: one before API 1.44. Others
 * are connected before the container is started.
 */
export function endpointsAtCreation(apiMinor: number): number {
  return apiMinor >= 44 ? Infinity : 1;
}
