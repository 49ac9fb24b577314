import CRC32 from "crc-32";
import { messageTypes } from "../message-types.ts";
import { writeCompressed } from "../compression.ts";
import { Packer } from "../msgpack/packer.ts";

/** How to send packets. */
export interface PacketForm {
  /** Adds a checksum. Nodes with protocol version 5 expect it for gossip and always accept it. */
  readonly crc: boolean;
  /** Compresses the packet if that makes it smaller. */
  readonly compress: boolean;
}

/** Minimum overhead of compression: type, keys, algorithm and a length. */
const envelopeBytesMin = 13;

/** Shared by all callers; no state remains between calls. */
const packer = new Packer(16_384);

/**
 * Compresses a packet if that makes it smaller, then adds the checksum (5 bytes). Encryption
 * follows later. Does not modify the packet. Do not modify the result; see `packParts`.
 */
export function finishPacket(packet: Uint8Array, form: PacketForm): Uint8Array {
  const payload = form.compress ? compressed(packet) : packet;
  if (!form.crc) return payload;
  packer.begin();
  packer.byte(messageTypes.checksum);
  packer.u32(CRC32.buf(payload) >>> 0);
  packer.raw(payload);
  return packer.take();
}

function compressed(packet: Uint8Array): Uint8Array {
  const bytesMax = packet.length - envelopeBytesMin - 1;
  packer.begin();
  if (bytesMax <= 0 || !writeCompressed(packer, packet, bytesMax)) return packet;
  const smaller = packer.take();
  return smaller.length < packet.length ? smaller : packet;
}
