import type { CodecErrorCode } from "../../errors.ts";
import { noBytes } from "../bytes.ts";
import { messageTypes } from "../message-types.ts";
import type { Packer } from "../msgpack/packer.ts";
import { shapeOf } from "../msgpack/shape.ts";
import { StructReader } from "../msgpack/struct-reader.ts";
import type { AckMessage, NackMessage } from "../wire-messages.ts";
import { sequenceMax } from "./fields.ts";

const ack = shapeOf("SeqNo", "Payload");
const nack = shapeOf("SeqNo");

/** Writes an ack with its type byte. */
export function writeAck(packer: Packer, { sequence, payload }: AckMessage): void {
  packer.byte(messageTypes.ack);
  packer.map(2);
  packer.raw(ack.keys.Payload);
  packer.bytes(payload);
  packer.raw(ack.keys.SeqNo);
  packer.uint(sequence);
}

/** Writes a nack with its type byte. */
export function writeNack(packer: Packer, { sequence }: NackMessage): void {
  packer.byte(messageTypes.nack);
  packer.map(1);
  packer.raw(nack.keys.SeqNo);
  packer.uint(sequence);
}

/** Reads an ack after its type byte. Returns an error code if it is invalid. */
export function readAck(
  bytes: Uint8Array,
  start: number,
  end: number,
): AckMessage | CodecErrorCode {
  const reader = new StructReader(ack, bytes, start, end);
  let sequence = 0;
  let payload = noBytes;
  for (let field = reader.field(); field !== undefined; field = reader.field()) {
    switch (field) {
      case "Payload":
        payload = reader.bytes(end - start);
        break;
      case "SeqNo":
        sequence = reader.uint(sequenceMax);
        break;
    }
  }
  return reader.fault ?? { type: "ack", sequence, payload };
}

/** Reads a nack after its type byte. Returns an error code if it is invalid. */
export function readNack(
  bytes: Uint8Array,
  start: number,
  end: number,
): NackMessage | CodecErrorCode {
  const reader = new StructReader(nack, bytes, start, end);
  let sequence = 0;
  while (reader.field() !== undefined) sequence = reader.uint(sequenceMax);
  return reader.fault ?? { type: "nack", sequence };
}
