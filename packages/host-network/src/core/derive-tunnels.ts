import type { OverlayNetwork } from "../types.ts";
import { bridgeName, type HostConfig, tunnelName } from "./config.ts";
import { endpointOf, tunnelAddress, wireGuardDevice, wireGuardName } from "./encryption.ts";
import { canonical, isIpv6 } from "./ipv6.ts";
import { mtuOf } from "./mtu.ts";
import { element, type Resource } from "./resource.ts";

/** The resources that carry a network's frames to other hosts. */
export function tunnelResources(network: OverlayNetwork, config: HostConfig): Resource[] {
  const { vxlanId, encrypted = false } = network;
  const { publicKey, underlayAddress } = config;
  const id = String(vxlanId);
  const tunnel = {
    kind: "tunnel",
    name: tunnelName(config, vxlanId),
    bridge: bridgeName(config, vxlanId),
    vxlanId,
    port: config.vxlanPort,
    mtu: mtuOf(network, config),
  } as const;
  if (!encrypted) {
    const ids = isIpv6(underlayAddress) ? "vxlan_ids6" : "vxlan_ids";
    return [{ ...tunnel, local: underlayAddress }, element(ids, id, id)];
  }
  if (publicKey === undefined) return [];
  const device = wireGuardDevice(config, publicKey);
  return [
    device,
    { ...tunnel, local: tunnelAddress(publicKey), via: device.name },
    element("vxlan_ids6", id, id),
  ];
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
  { vxlanId, encrypted = false }: OverlayNetwork,
  config: HostConfig,
): Resource[] {
  const path = { kind: "path", device: tunnelName(config, vxlanId), mac } as const;
  const address = canonical(host);
  if (!encrypted) {
    if (isIpv6(host) !== isIpv6(config.underlayAddress)) return [];
    const peers = isIpv6(host) ? "peers6" : "peers";
    return [{ ...path, host: address }, element(peers, `${address} . ${vxlanId}`)];
  }
  const { publicKey } = config;
  if (publicKey === undefined || hostKey === undefined || hostKey === publicKey) return [];
  const device = wireGuardName(config, publicKey);
  const inner = tunnelAddress(hostKey);
  return [
    { kind: "peer", device, publicKey: hostKey, endpoint: endpointOf(config, address) },
    { ...path, host: inner, via: device },
    element("peers6", `${inner} . ${vxlanId}`),
  ];
}
