import type { CodecErrorCode } from "../../errors.ts";
import { incarnationMax, nameBytesMax } from "../../limits.ts";
import { messageTypes } from "../message-types.ts";
import type { Packer } from "../msgpack/packer.ts";
import { shapeOf } from "../msgpack/shape.ts";
import { StructReader } from "../msgpack/struct-reader.ts";
import type { DeadMessage, SuspectMessage } from "../wire-messages.ts";

/** `suspect` and `dead` have the same fields. */
const accusation = shapeOf("Incarnation", "Node", "From");

/** Writes a `suspect` or `dead` message with its type byte. */
export function writeAccusation(packer: Packer, message: SuspectMessage | DeadMessage): void {
  const { keys } = accusation;
  packer.byte(messageTypes[message.type]);
  packer.map(3);
  packer.raw(keys.From);
  packer.text(message.from);
  packer.raw(keys.Incarnation);
  packer.uint(message.incarnation);
  packer.raw(keys.Node);
  packer.text(message.name);
}

/**
 * Reads a `suspect` or `dead` message after its type byte. Returns an error code if it is invalid.
 */
export function readAccusation(
  type: "suspect" | "dead",
  bytes: Uint8Array,
  start: number,
  end: number,
): SuspectMessage | DeadMessage | CodecErrorCode {
  const reader = new StructReader(accusation, bytes, start, end);
  let name = "";
  let incarnation = 0;
  let from = "";
  for (let field = reader.field(); field !== undefined; field = reader.field()) {
    switch (field) {
      case "From":
        from = reader.text(nameBytesMax);
        break;
      case "Incarnation":
        incarnation = reader.uint(incarnationMax);
        break;
      case "Node":
        name = reader.text(nameBytesMax);
        break;
    }
  }
  if (reader.fault !== undefined) return reader.fault;
  return name === "" ? "malformed" : { type, name, incarnation, from };
}
