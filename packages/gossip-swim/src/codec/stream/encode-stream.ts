import { assert } from "../../internal/assert.ts";
import { writeCompressed } from "../compression.ts";
import { writeAck } from "../message/ack.ts";
import { writePing } from "../message/ping.ts";
import { Packer } from "../msgpack/packer.ts";
import type { StreamMessage } from "../wire-messages.ts";
import { writeError } from "./error.ts";
import { writeExtension } from "./extension.ts";
import { writePushPull } from "./push-pull.ts";
import { writeUser } from "./user.ts";

/** Typical size of a member with a short name and little meta, and of the message header. */
const entryBytes = 112;
const otherBytes = 256;

/**
 * Encodes a message for a stream, before encryption. `compress` always compresses, as memberlist
 * does; this takes about 1 ms per 100 kB.
 */
export function encodeStream(
  message: StreamMessage,
  { compress }: { readonly compress: boolean },
): Uint8Array {
  const packer = new Packer(expectedBytes(message));
  writeMessage(packer, message);
  const plain = packer.take();
  if (!compress) return plain;
  const isWritten = writeCompressed(packer, plain, Infinity);
  assert(isWritten, "compression without a limit has failed");
  return packer.take();
}

function expectedBytes(message: StreamMessage): number {
  switch (message.type) {
    case "push-pull":
      return otherBytes + entryBytes * message.entries.length + message.userState.length;
    case "user":
    case "ack":
      return otherBytes + message.payload.length;
    case "extension":
      return otherBytes + message.body.length;
    case "ping":
    case "error":
      return otherBytes;
  }
}

function writeMessage(packer: Packer, message: StreamMessage): void {
  switch (message.type) {
    case "push-pull":
      writePushPull(packer, message);
      return;
    case "ping":
      writePing(packer, message);
      return;
    case "ack":
      writeAck(packer, message);
      return;
    case "user":
      writeUser(packer, message);
      return;
    case "error":
      writeError(packer, message);
      return;
    case "extension":
      writeExtension(packer, message);
  }
}
