import type { CodecErrorCode } from "../../errors.ts";
import { copyOf } from "../bytes.ts";
import { messageTypes } from "../message-types.ts";
import type { PacketMessage } from "../wire-messages.ts";
import { readAccusation } from "./accusation.ts";
import { readAck, readNack } from "./ack.ts";
import { readAlive } from "./announcement.ts";
import { readIndirectPing, readPing } from "./ping.ts";

/**
 * Decodes a message with its type byte. Returns an error code if it is invalid. The result does not
 * refer to `bytes`.
 */
export function decodeMessage(
  bytes: Uint8Array,
  start: number,
  end: number,
): PacketMessage | CodecErrorCode {
  if (start >= end) return "truncated";
  const body = start + 1;
  switch (bytes[start]) {
    case messageTypes.ping:
      return readPing(bytes, body, end);
    case messageTypes.indirectPing:
      return readIndirectPing(bytes, body, end);
    case messageTypes.ack:
      return readAck(bytes, body, end);
    case messageTypes.nack:
      return readNack(bytes, body, end);
    case messageTypes.alive:
      return readAlive(bytes, body, end);
    case messageTypes.suspect:
      return readAccusation("suspect", bytes, body, end);
    case messageTypes.dead:
      return readAccusation("dead", bytes, body, end);
    case messageTypes.user:
      return { type: "user", payload: copyOf(bytes, body, end) };
    default:
      return "unsupported";
  }
}
