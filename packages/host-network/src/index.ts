/**
 * Overlay networks for containers and processes on Linux hosts: VXLAN bridges, virtual IPs,
 * published ports and DNS.
 * @packageDocumentation
 */
export type {
  Changes,
  EncryptionStage,
  HostNetworkObstacle,
  Member,
  MemberAddress,
  NetworkChange,
  NetworkService,
  NetworkState,
  OverlayNetwork,
  PublishedPort,
  ServiceAddress,
} from "./types.ts";
export type { HostNetwork, HostNetworkProblem, NetworkBridge } from "./host-network.ts";
export type { HostNetworkLogger, HostNetworkOptions, FallbackDnsOptions } from "./options.ts";
export type { HostNetworkClock } from "./clock.ts";
export type { HostCapabilities, MissingPart } from "./capabilities.ts";
export type { HostSystem, ProgramResult, RunningProgram } from "./system.ts";
export { HostNetworkError, type HostNetworkErrorCode, isHostNetworkError } from "./errors.ts";
export { isDnsName, isIpAddress } from "./core/check-values.ts";
export { createHostNetwork } from "./driver/create-host-network.ts";
export { startFallbackDns } from "./dns/fallback-server.ts";
export { runFallbackDns } from "./dns/fallback-program.ts";
export { VXLAN_PORT_DEFAULT, WIREGUARD_PORT_DEFAULT } from "./limits.ts";
export type { MemberNamespace } from "./types.ts";
