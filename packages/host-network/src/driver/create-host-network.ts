import type { HostCapabilities } from "../capabilities.ts";
import { canIsolate, hasIpv6, missingWireGuard, probeCapabilities } from "../capabilities.ts";
import { createSystemClock } from "../clock.ts";
import { isIpv6 } from "../core/ipv6.ts";
import { withoutPadding } from "../core/mtu.ts";
import { HostNetworkError } from "../errors.ts";
import type { HostNetwork } from "../host-network.ts";
import { DNS_PORT_PREFERRED, VXLAN_HEADER_BYTES, VXLAN_OVER_IPV6_HEADER_BYTES } from "../limits.ts";
import { checkOptions, type HostNetworkLogger, type HostNetworkOptions } from "../options.ts";
import { createHostSystem } from "../system.ts";
import { HostNetworkDriver } from "./host-network-driver.ts";
import { lockTable } from "./lock.ts";
import { findUnderlay } from "./underlay.ts";
import { adoptKeys } from "./wireguard.ts";

/**
 * Starts to manage the overlay networks of this host. Resources of an earlier process stay
 * unchanged until the first state is applied.
 *
 * Also resolves on hosts that do not support overlay networks; `capabilities` then has the reason.
 * @throws HostNetworkError `invalid-argument`, `in-use`.
 */
export async function createHostNetwork(options: HostNetworkOptions): Promise<HostNetwork> {
  const checked = checkOptions(options);
  const { system = createHostSystem(), clock = createSystemClock(), logger = silent } = options;
  const basics = await probeCapabilities(system, { ...checked, dnsPort: DNS_PORT_PREFERRED });
  if (!basics.overlay) return createUnsupportedHostNetwork(basics);
  const { underlayAddress, devicePrefix } = checked;
  const [underlay, ipv6, noWireGuard, keys] = await Promise.all([
    findUnderlay(system, underlayAddress),
    hasIpv6(system),
    missingWireGuard(system, devicePrefix),
    adoptKeys(system, devicePrefix, options.wireGuardKey),
  ]);
  const { publicKey, privateKey } = keys;
  const encryption = noWireGuard ?? { publicKey };
  const headerBytes = isIpv6(underlayAddress) ? VXLAN_OVER_IPV6_HEADER_BYTES : VXLAN_HEADER_BYTES;
  const config = {
    ...checked,
    publicKey: noWireGuard === undefined ? publicKey : undefined,
    hasIpv6: ipv6,
    cannotIsolate: !(await canIsolate(system, checked)),
    mtu: underlay.mtu - headerBytes,
  };
  const mtu = noWireGuard === undefined ? withoutPadding(config.mtu) : config.mtu;
  const capabilities = { ...basics, ipv6, encryption, mtu };
  const unlock = await lockTable(checked.table);
  if (noWireGuard === undefined) options.onWireGuardKey?.(privateKey);
  const { resolvers, standIn, partial = false } = options;
  const deps = { config, capabilities, resolvers, system, clock, logger, underlay, unlock };
  const network = new HostNetworkDriver({ ...deps, privateKey, partial, standIn });
  try {
    await network.start();
    return network;
  } catch (error) {
    await network.close({ keep: true });
    throw error;
  }
}

const silent: HostNetworkLogger = { info: () => undefined, warn: () => undefined };

/** Used on hosts that do not support overlay networks. */
function createUnsupportedHostNetwork(capabilities: HostCapabilities): HostNetwork {
  const refuse = (): Promise<never> => {
    const message = `this host does not support overlay networks: ${capabilities.reason ?? ""}`;
    return Promise.reject(new HostNetworkError("unsupported", message.trim()));
  };
  return {
    capabilities,
    problems: [],
    obstacles: [],
    subscribe: () => () => undefined,
    apply: refuse,
    replaceAll: refuse,
    bridgeOf: () => undefined,
    containerStarted: refuse,
    keepClientAddresses: refuse,
    probeEncryption: refuse,
    hostLost: refuse,
    hostReturned: refuse,
    close: () => Promise.resolve(),
  };
}
