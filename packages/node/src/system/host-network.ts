import { createHostNetwork, startFallbackDns } from "@waggle/host-network";
import { createRelay } from "@waggle/relay";
import { readTcpSockets } from "@waggle/swarm-agent/internal";
import { type Logger, silentLogger } from "../base/logger.ts";
import type { HostNetworkPort } from "../base/platform.ts";
import { removeOverlayNetworks } from "../task-networks/overlay/open-networks.ts";
import { createNftablesFences } from "./fences.ts";
import { httpProbe } from "./http-probe.ts";
import { readKernelRoutes, readIpv6KernelRoutes } from "./kernel-routes.ts";
import { pauseConnections } from "./pause-connections.ts";
import { pingGateway } from "./ping-gateway.ts";
import { LockedPorts } from "./port-claims.ts";
import { systemNetwork } from "./network.ts";

export const systemHostNetwork: HostNetworkPort = {
  open: createHostNetwork,
  routes: () => ({ hostRoutes: readKernelRoutes(), ipv6HostRoutes: readIpv6KernelRoutes() }),
  startNameStandIn: startFallbackDns,
  openRelay: createRelay,
  pauseConnections,
  fences: createNftablesFences(),
  claimPorts: () => new LockedPorts(),
  pingGateway,
  probeTask: (address) => systemNetwork.probe(address),
  askTask: httpProbe,
  tcpSockets: readTcpSockets,
};

/**
 * Removes the devices and rules that an ended node left on this machine. Resolves to false, and
 * logs why, if it failed.
 */
export function removeLeftoverNetworks(logger: Logger = silentLogger): Promise<boolean> {
  return removeOverlayNetworks({ platform: { hostNetwork: systemHostNetwork }, logger });
}
