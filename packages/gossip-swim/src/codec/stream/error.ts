import { CodecError } from "../../errors.ts";
import { errorTextBytesMax } from "../../limits.ts";
import { messageTypes } from "../message-types.ts";
import type { Packer } from "../msgpack/packer.ts";
import { shapeOf } from "../msgpack/shape.ts";
import { StructReader } from "../msgpack/struct-reader.ts";
import type { ErrorMessage } from "../wire-messages.ts";
import type { ByteQueue, IncrementalParser } from "./byte-queue.ts";

const shape = shapeOf("Error");

/** Writes an error message with its type byte. */
export function writeError(packer: Packer, { message }: ErrorMessage): void {
  packer.byte(messageTypes.error);
  packer.map(1);
  packer.raw(shape.keys.Error);
  packer.text(message);
}

/** Reads an error message after its type byte. @throws CodecError */
export function* readError(queue: ByteQueue): IncrementalParser<ErrorMessage> {
  const start = yield* queue.value();
  const reader = new StructReader(shape, queue.bytes, start, queue.start);
  let message = "";
  while (reader.field() !== undefined) message = reader.text(errorTextBytesMax);
  if (reader.fault !== undefined) throw new CodecError(reader.fault, "invalid error message");
  return { type: "error", message };
}
