import type { OverlayNetwork } from "../types.ts";
import { bridgeName, type HostConfig, tunnelName } from "./config.ts";
import {
  acceptsPlain,
  endpointOf,
  sendsEncrypted,
  tunnelAddress,
  usesWireGuard,
  wireGuardDevice,
  wireGuardName,
} from "./encryption.ts";
import { canonical, isIpv6 } from "./ipv6.ts";
import { mtuOf } from "./mtu.ts";
import { element, type Resource } from "./resource.ts";

/**
 * The resources that carry a network's frames to other hosts. While a plain network is being
 * encrypted, its bridge has both tunnels.
 */
export function tunnelResources(network: OverlayNetwork, config: HostConfig): Resource[] {
  const { vxlanId } = network;
  const { publicKey, underlayAddress } = config;
  const id = String(vxlanId);
  const tunnel = {
    kind: "tunnel",
    bridge: bridgeName(config, vxlanId),
    vxlanId,
    port: config.vxlanPort,
    mtu: mtuOf(network, config),
  } as const;
  const resources: Resource[] = [];
  // Over IPv6, the kernel allows two tunnels with one id only if the plain one comes first.
  if (acceptsPlain(network)) {
    resources.push(
      { ...tunnel, name: tunnelName(config, vxlanId), local: underlayAddress },
      element(isIpv6(underlayAddress) ? "vxlan_ids6" : "vxlan_ids", id, id),
    );
  }
  if (usesWireGuard(network) && publicKey !== undefined) {
    const device = wireGuardDevice(config, publicKey);
    const name = encryptedTunnelName(network, config);
    resources.push(
      device,
      { ...tunnel, name, local: tunnelAddress(publicKey), via: device.name },
      element("vxlan_ids6", id, id),
    );
  }
  return resources;
}

/** The kernel cannot rename a device that is up, so a second tunnel keeps its name. */
function encryptedTunnelName(network: OverlayNetwork, config: HostConfig): string {
  return tunnelName(config, network.vxlanId, network.encryptionStage !== undefined);
}

/** Where frames for a member go. */
interface Destination {
  readonly host: string;
  readonly hostKey: string | undefined;
  readonly mac: string;
}

/**
 * The resources that carry frames to a member on another host, and accept those of that host. None
 * if the host cannot be reached: its key is unknown, or its address is of another family. Frames
 * for the member are then dropped.
 */
export function pathResources(
  { host, hostKey, mac }: Destination,
  network: OverlayNetwork,
  config: HostConfig,
): Resource[] {
  const { vxlanId } = network;
  const { publicKey } = config;
  const address = canonical(host);
  const resources: Resource[] = [];
  if (acceptsPlain(network) && isIpv6(host) === isIpv6(config.underlayAddress)) {
    if (!sendsEncrypted(network)) {
      resources.push({ kind: "path", device: tunnelName(config, vxlanId), mac, host: address });
    }
    resources.push(element(isIpv6(host) ? "peers6" : "peers", `${address} . ${vxlanId}`));
  }
  if (!usesWireGuard(network)) return resources;
  if (publicKey === undefined || hostKey === undefined || hostKey === publicKey) return resources;
  const via = wireGuardName(config, publicKey);
  const inner = tunnelAddress(hostKey);
  const endpoint = endpointOf(config, address);
  resources.push({ kind: "peer", device: via, publicKey: hostKey, endpoint });
  if (sendsEncrypted(network)) {
    const device = encryptedTunnelName(network, config);
    resources.push({ kind: "path", device, mac, host: inner, via });
  }
  resources.push(element("peers6", `${inner} . ${vxlanId}`));
  return resources;
}
