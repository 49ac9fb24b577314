import { messageTypes } from "../message-types.ts";
import type { Packer } from "../msgpack/packer.ts";
import type { ExtensionMessage } from "../wire-messages.ts";
import type { ByteQueue, IncrementalParser } from "./byte-queue.ts";

/*
 * A message of this package, with a type byte that memberlist does not use:
 *
 *   0 1 2 6
 *   +------+------+--------------------+-----------
 *   | 0xd0 | kind | length, big-endian | body ...
 *   +------+------+--------------------+-----------
 */
const headBytes = 5;

/** Writes an extension message with its type byte. */
export function writeExtension(packer: Packer, { kind, body }: ExtensionMessage): void {
  packer.byte(messageTypes.extension);
  packer.byte(kind);
  packer.u32(body.length);
  packer.raw(body);
}

/**
 * Reads an extension message after its type byte.
 * @throws CodecError `too-large` if the body exceeds `bytesMax`
 */
export function* readExtension(
  queue: ByteQueue,
  bytesMax: number,
): IncrementalParser<ExtensionMessage> {
  const head = yield* queue.raw(headBytes, headBytes);
  const length = new DataView(head.buffer).getUint32(1);
  return { type: "extension", kind: head[0] ?? 0, body: yield* queue.raw(length, bytesMax) };
}
