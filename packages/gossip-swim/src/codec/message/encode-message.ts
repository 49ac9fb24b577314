import { messageTypes } from "../message-types.ts";
import { Packer } from "../msgpack/packer.ts";
import type { PacketMessage } from "../wire-messages.ts";
import { writeAccusation } from "./accusation.ts";
import { writeAck, writeNack } from "./ack.ts";
import { writeAlive } from "./announcement.ts";
import { writeIndirectPing, writePing } from "./ping.ts";

/**
 * Buffers for encoding. Messages that are sent immediately and messages that wait for gossip use
 * different ones, so that a waiting message does not keep a large buffer in memory. All callers
 * share them; no state remains between calls.
 */
const immediatePacker = new Packer(8192);
const gossipPacker = new Packer(1024);

/**
 * Encodes a message with its type byte, byte for byte as memberlist does. The result is a complete
 * packet, or a part for `packParts`. Do not modify the bytes or transfer their buffer, because
 * other messages share it.
 */
export function encodeMessage(message: PacketMessage): Uint8Array {
  const packer = isGossiped(message) ? gossipPacker : immediatePacker;
  packer.begin();
  writeMessage(packer, message);
  return packer.take();
}

function isGossiped({ type }: PacketMessage): boolean {
  switch (type) {
    case "ping":
    case "indirect-ping":
    case "ack":
    case "nack":
      return false;
    case "alive":
    case "suspect":
    case "dead":
    case "user":
      return true;
  }
}

function writeMessage(packer: Packer, message: PacketMessage): void {
  switch (message.type) {
    case "ping":
      writePing(packer, message);
      return;
    case "indirect-ping":
      writeIndirectPing(packer, message);
      return;
    case "ack":
      writeAck(packer, message);
      return;
    case "nack":
      writeNack(packer, message);
      return;
    case "alive":
      writeAlive(packer, message);
      return;
    case "suspect":
    case "dead":
      writeAccusation(packer, message);
      return;
    case "user":
      packer.byte(messageTypes.user);
      packer.raw(message.payload);
  }
}
