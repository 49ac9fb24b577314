import { expect, test } from "vitest";
import { encodeMessage } from "../../src/codec/message/encode-message.ts";
import { decodePacket } from "../../src/codec/packet/decode-packet.ts";
import { finishPacket } from "../../src/codec/packet/finish-packet.ts";
import { packParts } from "../../src/codec/packet/pack-parts.ts";
import { encodeStream } from "../../src/codec/stream/encode-stream.ts";
import { StreamReader } from "../../src/codec/stream/stream-reader.ts";
import { packetCaptures, signedAnswer, streamCaptures } from "./captures.ts";

test.each(packetCaptures)("reads what memberlist sent: $what", ({ bytes, messages }) => {
  expect(decodePacket(bytes)).toMatchObject({ messages, dropped: 0 });
});

test.each(packetCaptures)("sends the same bytes: $what", ({ bytes, messages, form }) => {
  const packet = packParts(messages.map((message) => encodeMessage(message)));
  expect(finishPacket(packet, form)).toEqual(bytes);
});

const readStream = (bytes: Uint8Array) => new StreamReader({ bytesMax: 1000 }).push(bytes);

test.each(streamCaptures)("reads what memberlist sent on a stream: $what", (capture) => {
  expect(readStream(capture.bytes)).toEqual(capture.message);
});

test.each(streamCaptures)("sends the same bytes on a stream: $what", (capture) => {
  const { message, compress } = capture;
  expect(encodeStream(message, { compress })).toEqual(capture.bytes);
});

test("reads signed lengths, as newer versions of Go's encoder write them", () => {
  expect(readStream(signedAnswer.bytes)).toEqual(signedAnswer.message);
});
