import * as fc from "fast-check";
import { expect, test } from "vitest";
import { encodeMessage } from "../../src/codec/message/encode-message.ts";
import { decodePacket } from "../../src/codec/packet/decode-packet.ts";
import { packParts } from "../../src/codec/packet/pack-parts.ts";
import { decodeText, encodeText } from "../../src/codec/text.ts";

const decode = (bytes: Uint8Array) => decodeText(bytes, 0, bytes.length);

test("UTF-8 is read and written as the platform does it", async () => {
  const points = fc.array(fc.oneof(fc.nat(0x7f), fc.nat(0xffff), fc.nat(0x10ffff)));
  const text = points.map((list) =>
    String.fromCodePoint(...list).replace(/\p{Surrogate}/gu, "\ufffd"),
  );
  await fc.assert(
    fc.property(text, (any) => {
      const bytes = new TextEncoder().encode(any);
      expect(encodeText(any)).toEqual(bytes);
      expect(decode(bytes)).toBe(any);
    }),
  );
});

test("any bytes decode to text that encodes to the same bytes", async () => {
  const telling = fc.constantFrom(0x41, 0x80, 0xbf, 0xc0, 0xc3, 0xe0, 0xed, 0xa0, 0xb2, 0xf0, 0xf4);
  await fc.assert(
    fc.property(fc.array(fc.oneof(telling, fc.nat(255))), (list) => {
      const bytes = Uint8Array.from(list);
      expect(encodeText(decode(bytes))).toEqual(bytes);
    }),
    { numRuns: 1000 },
  );
});

test("a lone surrogate that stands for no byte becomes the replacement character", () => {
  expect(encodeText("a\ud800\udc00\udc7f")).toEqual(new TextEncoder().encode("a\u{10000}\ufffd"));
});

test("a leading byte order mark is a part of the text", () => {
  expect(decode(Uint8Array.of(0xef, 0xbb, 0xbf, 0x61))).toBe("\ufeffa");
});

test("a member whose name is not UTF-8 is read with the others, and passed on unchanged", () => {
  const names = ["a", decode(Uint8Array.of(0xc3, 0xa9, 0xff)), "\ufeffb"];
  const messages = names.map(
    (name) => ({ type: "suspect", name, incarnation: 1, from: "c" }) as const,
  );
  const packet = packParts(messages.map((message) => encodeMessage(message)));
  expect(Buffer.from(packet).includes(Uint8Array.of(0xa3, 0xc3, 0xa9, 0xff))).toBe(true);
  expect(decodePacket(packet)).toEqual({ messages, dropped: 0 });
});
