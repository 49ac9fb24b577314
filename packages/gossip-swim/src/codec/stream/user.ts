import { CodecError } from "../../errors.ts";
import { userBytesMax } from "../../limits.ts";
import { messageTypes } from "../message-types.ts";
import type { Packer } from "../msgpack/packer.ts";
import { shapeOf } from "../msgpack/shape.ts";
import { StructReader } from "../msgpack/struct-reader.ts";
import type { UserMessage } from "../wire-messages.ts";
import type { ByteQueue, IncrementalParser } from "./byte-queue.ts";

const header = shapeOf("UserMsgLen");

/** Writes an application message with its type byte. Unlike in packets, it includes the length. */
export function writeUser(packer: Packer, { payload }: UserMessage): void {
  packer.byte(messageTypes.user);
  packer.map(1);
  packer.raw(header.keys.UserMsgLen);
  packer.uint(payload.length);
  packer.raw(payload);
}

/** Reads an application message after its type byte. @throws CodecError */
export function* readUser(queue: ByteQueue): IncrementalParser<UserMessage> {
  const start = yield* queue.value();
  const reader = new StructReader(header, queue.bytes, start, queue.start);
  let length = 0;
  while (reader.field() !== undefined) length = reader.uint(0xffff_ffff);
  if (reader.fault !== undefined) {
    throw new CodecError(reader.fault, "invalid header of an application message");
  }
  return { type: "user", payload: yield* queue.raw(length, userBytesMax) };
}
