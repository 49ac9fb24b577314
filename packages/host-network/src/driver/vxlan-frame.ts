import { macOf, parseIpv4 } from "../core/ipv4.ts";

/** A UDP socket of a host in an overlay network. */
interface Endpoint {
  readonly address: string;
  readonly port: number;
}

const VXLAN_BYTES = 8;
const ETHERNET_BYTES = 14;
const IP_BYTES = 20;
const UDP_BYTES = 8;

/** A UDP datagram between two hosts of a network, as their VXLAN devices exchange it (RFC 7348). */
export function vxlanFrame(
  vxlanId: number,
  from: Endpoint,
  to: Endpoint,
  payload: Uint8Array,
): Buffer {
  const vxlan = Buffer.alloc(VXLAN_BYTES);
  vxlan.writeUInt8(0x08, 0); // The id is valid.
  vxlan.writeUIntBE(vxlanId, 4, 3);

  const ethernet = Buffer.alloc(ETHERNET_BYTES);
  ethernet.write((macOf(to.address) + macOf(from.address)).replaceAll(":", ""), "hex");
  ethernet.writeUInt16BE(0x0800, 12); // IPv4

  const ip = Buffer.alloc(IP_BYTES);
  ip.writeUInt8(0x45, 0); // Version 4, without options.
  ip.writeUInt16BE(IP_BYTES + UDP_BYTES + payload.length, 2);
  ip.writeUInt8(64, 8); // Time to live
  ip.writeUInt8(17, 9); // UDP
  ip.writeUInt32BE(parseIpv4(from.address) ?? 0, 12);
  ip.writeUInt32BE(parseIpv4(to.address) ?? 0, 16);
  ip.writeUInt16BE(checksumOf(ip), 10);

  // Over IPv4, the checksum of UDP is optional.
  const udp = Buffer.alloc(UDP_BYTES);
  udp.writeUInt16BE(from.port, 0);
  udp.writeUInt16BE(to.port, 2);
  udp.writeUInt16BE(UDP_BYTES + payload.length, 4);
  return Buffer.concat([vxlan, ethernet, ip, udp, payload]);
}

/** The Internet checksum (RFC 1071). */
function checksumOf(header: Buffer): number {
  let sum = 0;
  for (let at = 0; at < header.length; at += 2) sum += header.readUInt16BE(at);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16);
  return ~sum & 0xffff;
}
