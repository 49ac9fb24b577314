import type { Address } from "../../address.ts";
import type { PacketMessage } from "../../codec/wire-messages.ts";
import type { Context } from "../context.ts";
import { encodeMessage } from "../../codec/message/encode-message.ts";
import { finishPacket } from "../../codec/packet/finish-packet.ts";
import {
  compoundOverheadBytes,
  packParts,
  partOverheadBytes,
} from "../../codec/packet/pack-parts.ts";
import { type BroadcastQueue, retransmitLimit } from "./queue.ts";

/**
 * Marker at the start of a packet whose updates need no gossip, because the sender notifies every
 * affected member. No probe uses this sequence number, so memberlist ignores the marker and
 * gossips the updates as usual.
 */
export const NO_GOSSIP = { type: "nack", sequence: 0 } as const;

/** Sends messages in one packet and fills it with queued gossip. */
export function sendPacket(ctx: Context, to: Address, messages: readonly PacketMessage[]): void {
  const parts = messages.map(encodeMessage);
  fill(ctx, parts, { counts: ctx.config.countRides, isUsersTurn: false });
  sendParts(ctx, to, parts);
}

/** Sends updates that the receiver should not gossip. */
export function sendWithoutGossip(ctx: Context, to: Address, message: PacketMessage): void {
  sendParts(ctx, to, [NO_GOSSIP, message].map(encodeMessage));
}

/** Takes as many messages out of the queue as fit into one packet of a batch. */
export function packBatch(ctx: Context, queue: BroadcastQueue): Uint8Array {
  const parts = [encodeMessage(NO_GOSSIP)];
  queue.take(parts, remainingPacketBytes(ctx, parts), 1);
  return pack(ctx, parts, ctx.config.crc);
}

/**
 * Sends one packet of messages from this queue and returns their count. A message leaves the queue
 * after `limit` transmissions.
 */
export function sendQueued(
  ctx: Context,
  to: Address,
  queue: BroadcastQueue,
  limit: number,
): number {
  const parts: Uint8Array[] = [];
  queue.take(parts, remainingPacketBytes(ctx, parts), limit);
  sendParts(ctx, to, parts);
  return parts.length;
}

/** Sends a packet with queued gossip only, if there is any. */
export function sendGossip(ctx: Context, to: Address): void {
  const parts: Uint8Array[] = [];
  const isUsersTurn = ctx.userMessages.size > 0 && ctx.random.next() < 1 / 3;
  fill(ctx, parts, { counts: true, isUsersTurn });
  if (parts.length > 0) sendParts(ctx, to, parts, ctx.config.crc);
}

/** Sends encoded messages in one packet, and nothing else. */
export function sendParts(
  ctx: Context,
  to: Address,
  parts: readonly Uint8Array[],
  crc = false,
): void {
  ctx.emit({ type: "send-packet", to, bytes: pack(ctx, parts, crc) });
}

function pack(ctx: Context, parts: readonly Uint8Array[], crc: boolean): Uint8Array {
  const packed = packParts(parts);
  return finishPacket(packed, { crc, compress: packed.length >= ctx.config.compressFromBytes });
}

function remainingPacketBytes({ config }: Context, parts: readonly Uint8Array[]): number {
  let leftBytes = config.packetBytesMax - compoundOverheadBytes;
  for (const part of parts) leftBytes -= part.length + partOverheadBytes;
  return leftBytes;
}

/**
 * Fills a packet with queued gossip. Membership updates go first, except that application messages
 * take priority in a random third of the gossip packets; being larger, they would otherwise never
 * fit.
 */
function fill(
  ctx: Context,
  parts: Uint8Array[],
  { counts, isUsersTurn }: { readonly counts: boolean; readonly isUsersTurn: boolean },
): void {
  const { config, roster, rumours, userMessages } = ctx;
  if (rumours.size + userMessages.size === 0) return;
  const limit = counts ? retransmitLimit(roster.size, config) : undefined;
  let leftBytes = remainingPacketBytes(ctx, parts);
  const queues = isUsersTurn ? [userMessages, rumours] : [rumours, userMessages];
  for (const queue of queues) leftBytes = queue.take(parts, leftBytes, limit);
}
