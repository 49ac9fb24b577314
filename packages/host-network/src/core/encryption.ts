import { ENCRYPTION_HEADER_BYTES, IPV6_MTU_MIN, VXLAN_OVER_IPV6_HEADER_BYTES } from "../limits.ts";
import type { OverlayNetwork } from "../types.ts";
import type { HostConfig } from "./config.ts";
import { formatIpv6, isIpv6 } from "./ipv6.ts";
import type { OfKind } from "./resource.ts";

/*
 * An encrypted network is VXLAN between link-local addresses of the hosts' WireGuard devices. The
 * kernel never routes such packets through another device, and accepts them from no other. So
 * nothing is sent or received in clear text, even if the WireGuard device, a peer or the nftables
 * table is missing.
 */

/** Prefix length of the addresses of WireGuard devices. */
const PREFIX_LENGTH = 16;

/** Whether the network has a tunnel through WireGuard, perhaps beside a plain one. */
export function usesWireGuard({ encrypted = false, encryptionStage }: OverlayNetwork): boolean {
  return encrypted || encryptionStage !== undefined;
}

/** Whether this host sends the network's frames through WireGuard. */
export function sendsEncrypted(network: OverlayNetwork): boolean {
  return usesWireGuard(network) && network.encryptionStage !== "accepting";
}

/** Whether the network has a plain tunnel. */
export function acceptsPlain({ encrypted = false, encryptionStage }: OverlayNetwork): boolean {
  return encryptionStage === undefined ? !encrypted : encryptionStage !== "done";
}

/** Whether the text is a WireGuard key: 32 bytes in base64. */
export function isKey(text: string): boolean {
  return /^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$/.test(text);
}

/**
 * The address of a host's WireGuard device: `fe80`, then the first 112 bits of its public key. So
 * nobody has to assign these addresses, and a host cannot claim that of another.
 */
export function tunnelAddress(publicKey: string): string {
  return formatIpv6(BigInt(`0xfe80${Uint8Array.fromBase64(publicKey).subarray(0, 14).toHex()}`));
}

/** Prefix of the names of WireGuard devices. */
export function wireGuardPrefix({ devicePrefix }: Pick<HostConfig, "devicePrefix">): string {
  return `${devicePrefix}e-`;
}

/**
 * The name of the WireGuard device. It depends on the key, because `wireguard-go` needs different
 * names in all network namespaces of a machine.
 */
export function wireGuardName(config: HostConfig, publicKey: string): string {
  return wireGuardPrefix(config) + Uint8Array.fromBase64(publicKey).subarray(0, 4).toHex();
}

/** This host's WireGuard device, which all encrypted networks share. */
export function wireGuardDevice(config: HostConfig, publicKey: string): OfKind<"wireguard"> {
  const frameBytes = Math.max(config.mtu - ENCRYPTION_HEADER_BYTES, IPV6_MTU_MIN);
  return {
    kind: "wireguard",
    name: wireGuardName(config, publicKey),
    port: config.wireGuardPort,
    address: `${tunnelAddress(publicKey)}/${PREFIX_LENGTH}`,
    mtu: frameBytes + VXLAN_OVER_IPV6_HEADER_BYTES,
  };
}

/** The address and port at which a host receives WireGuard packets. */
export function endpointOf({ wireGuardPort }: HostConfig, host: string): string {
  return isIpv6(host) ? `[${host}]:${wireGuardPort}` : `${host}:${wireGuardPort}`;
}
