import { CodecError, type CodecErrorCode } from "../../errors.ts";
import { readCompressed } from "../compression.ts";
import { readAck } from "../message/ack.ts";
import { readPing } from "../message/ping.ts";
import { messageTypes } from "../message-types.ts";
import type { StreamMessage } from "../wire-messages.ts";
import { ByteQueue, type Incremental } from "./byte-queue.ts";
import { readError } from "./error.ts";
import { readExtension } from "./extension.ts";
import { type Dropped, readPushPull } from "./push-pull.ts";
import { readUser } from "./user.ts";

/** Reads the message of a stream, compressed or not. @throws CodecError */
export function* readMessage(
  queue: ByteQueue,
  bytesMax: number,
  dropped: Dropped,
): Incremental<StreamMessage> {
  const type = yield* readType(queue);
  if (type !== messageTypes.compress) return yield* readPlain(type, queue, bytesMax, dropped);
  const start = yield* queue.value();
  const plain = understood(readCompressed(queue.bytes, start, queue.start, bytesMax));
  const inner = new ByteQueue(plain);
  const innerType = yield* readType(inner);
  const { done, value } = readPlain(innerType, inner, bytesMax, dropped).next();
  if (done !== true) throw new CodecError("truncated", "the compressed message is incomplete");
  return value;
}

function* readType(queue: ByteQueue): Incremental<number> {
  while (queue.length === 0) yield;
  return queue.bytes[queue.start++] ?? 0;
}

function* readPlain(
  type: number,
  queue: ByteQueue,
  bytesMax: number,
  dropped: Dropped,
): Incremental<StreamMessage> {
  switch (type) {
    case messageTypes.pushPull:
      return yield* readPushPull(queue, dropped);
    case messageTypes.ping: {
      const start = yield* queue.value();
      return understood(readPing(queue.bytes, start, queue.start));
    }
    case messageTypes.ack: {
      const start = yield* queue.value();
      return understood(readAck(queue.bytes, start, queue.start));
    }
    case messageTypes.user:
      return yield* readUser(queue);
    case messageTypes.error:
      return yield* readError(queue);
    case messageTypes.extension:
      return yield* readExtension(queue, bytesMax);
    default:
      throw new CodecError("unsupported", `message type ${type} is not valid on a stream`);
  }
}

function understood<Message extends object>(message: Message | CodecErrorCode): Message {
  if (typeof message === "string") throw new CodecError(message, "the message is invalid");
  return message;
}
