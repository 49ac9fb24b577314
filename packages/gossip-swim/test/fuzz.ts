import { isDeepStrictEqual } from "node:util";
import { createRandom } from "@waggle/simkit";
import type { Random } from "@waggle/simkit";
import { encodeMessage } from "../src/codec/message/encode-message.ts";
import { type DecodedPacket, decodePacket } from "../src/codec/packet/decode-packet.ts";
import { finishPacket } from "../src/codec/packet/finish-packet.ts";
import { packParts } from "../src/codec/packet/pack-parts.ts";
import { encodeStream } from "../src/codec/stream/encode-stream.ts";
import { StreamReader } from "../src/codec/stream/stream-reader.ts";
import type { StreamMessage } from "../src/codec/wire-messages.ts";
import { isCodecError } from "../src/errors.ts";
import { packetMessagesMax } from "../src/limits.ts";
import { packetCaptures, streamCaptures } from "./codec/captures.ts";

/** What a run has seen. */
export interface FuzzSummary {
  /** Damaged packets and streams. */
  readonly inputs: number;
  /** How many of them still had a message. */
  readonly understood: number;
}

const checksumBytes = 5;
const bytesMax = 100_000;
const streamBytesMax = 1_000_000;
/** Bytes that begin something, or count much. */
const tellingBytes = [0, 1, 0x7f, 0x80, 0x8f, 0x9f, 0xa0, 0xbf, 0xc0, 0xc1, 0xc4, 0xc6, 0xc9, 0xcf];
const moreTellingBytes = [
  0xd3, 0xd8, 0xd9, 0xda, 0xdb, 0xdc, 0xdd, 0xde, 0xdf, 0xe0, 0xff, 7, 9, 6,
];

/** Without checksums, behind which no damage would ever be seen. */
const packets = packetCaptures.map(({ bytes, form }) =>
  form.crc ? bytes.subarray(checksumBytes) : bytes,
);
const streams = streamCaptures.flatMap(({ bytes, message }) => [
  bytes,
  encodeStream(message, { compress: true }),
]);

/**
 * Damages what memberlist has sent, again and again, and gives it to both decoders. They may refuse
 * it with a `CodecError`; what they understand must be within its limits, the same in any chunks,
 * and the same again when it is written and read once more.
 * @throws Error with the input, at the first one for which that is not so
 */
export function fuzz(durationMs: number, seed: number): FuzzSummary {
  const random = createRandom(seed);
  const summary = { inputs: 0, understood: 0 };
  const endMs = performance.now() + durationMs;
  while (performance.now() < endMs) {
    const isPacket = random.chance(0.6);
    const input = damaged(random, isPacket ? packets : streams);
    try {
      if (isPacket ? checkPacket(input, random) : checkStream(input, random)) {
        summary.understood += 1;
      }
    } catch (error) {
      const digits = Buffer.from(input).toString("hex");
      const what = `${isPacket ? "packet" : "stream"} ${digits} of seed ${seed}`;
      throw new Error(`the decoder fails on ${what}`, { cause: error });
    }
    summary.inputs += 1;
  }
  return summary;
}

function damaged(random: Random, originals: readonly Uint8Array[]): Uint8Array {
  let bytes: Uint8Array = random.pick(originals);
  for (let left = 1 + random.integer(6); left > 0; left -= 1) {
    const at = random.integer(bytes.length + 1);
    const removed = random.chance(0.5) ? random.integer(4) : 0;
    bytes = Buffer.concat([
      bytes.subarray(0, at),
      addition(random, originals),
      bytes.subarray(at + removed),
    ]);
  }
  return bytes.subarray(0, bytesMax);
}

function addition(random: Random, originals: readonly Uint8Array[]): Uint8Array {
  switch (random.integer(6)) {
    case 0:
      return Uint8Array.of(random.integer(256));
    case 1:
    case 2:
      return Uint8Array.of(random.pick(random.chance(0.5) ? tellingBytes : moreTellingBytes));
    case 3: {
      const other = random.pick(originals);
      const from = random.integer(other.length);
      return other.subarray(from, from + random.integer(80));
    }
    case 4: {
      const parts = Array.from({ length: 1 + random.integer(5) }, () => random.pick(packets));
      return finishPacket(packParts(parts), { crc: false, compress: random.chance(0.7) });
    }
    default:
      return new Uint8Array(0);
  }
}

/** Whether anything was understood. */
function checkPacket(input: Uint8Array, random: Random): boolean {
  const decoded = orRefusal<DecodedPacket>(() => decodePacket(input));
  if (decoded === undefined) return false;
  const { messages } = decoded;
  if (messages.length > packetMessagesMax) throw new Error(`${messages.length} messages`);
  for (const message of messages) {
    const again = decodePacket(encodeMessage(message)).messages;
    if (!isDeepStrictEqual(again, [message])) throw new Error("another message the second time");
  }
  const parts = messages.slice(0, 50).map((message) => encodeMessage(message));
  const form = { crc: random.chance(0.5), compress: random.chance(0.2) };
  const { dropped } = decodePacket(finishPacket(packParts(parts), form));
  if (dropped > 0) throw new Error("what was written is not understood");
  return true;
}

function checkStream(input: Uint8Array, random: Random): boolean {
  const whole = orRefusal(() => read([input]));
  const chunks: Uint8Array[] = [];
  for (let at = 0; at < input.length; at += chunks.at(-1)!.length) {
    chunks.push(input.subarray(at, at + 1 + random.integer(random.chance(0.1) ? 3 : 300)));
  }
  const inChunks = orRefusal(() => read(chunks));
  if (!isDeepStrictEqual(whole, inChunks)) throw new Error("another message in chunks");
  if (whole === undefined) return false;
  const again = read([encodeStream(whole, { compress: random.chance(0.2) })]);
  if (!isDeepStrictEqual(again, whole)) throw new Error("another message the second time");
  return true;
}

function read(chunks: readonly Uint8Array[]): StreamMessage | undefined {
  const reader = new StreamReader({ bytesMax: streamBytesMax });
  for (const chunk of chunks) {
    const message = reader.push(chunk);
    if (message !== undefined) return message;
  }
  return undefined;
}

/** Nothing when the decoder refuses. */
function orRefusal<Result>(decode: () => Result): Result | undefined {
  try {
    return decode();
  } catch (error) {
    if (isCodecError(error)) return undefined;
    throw error;
  }
}
