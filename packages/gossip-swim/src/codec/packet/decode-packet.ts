import CRC32 from "crc-32";
import { CodecError, type CodecErrorCode } from "../../errors.ts";
import {
  packetBytesReceivedMax,
  packetInflatedBytesMax,
  packetMessagesMax,
  packetNestingMax,
} from "../../limits.ts";
import { readCompressed } from "../compression.ts";
import { decodeMessage } from "../message/decode-message.ts";
import { messageTypes } from "../message-types.ts";
import type { PacketMessage } from "../wire-messages.ts";

/** The content of a packet. */
export interface DecodedPacket {
  readonly messages: readonly PacketMessage[];
  /**
   * Number of parts that were skipped because they were truncated, malformed or of unknown type.
   */
  readonly dropped: number;
}

/** Type byte and checksum. */
const checksumBytes = 5;

/**
 * Decodes the messages of a decrypted packet. The result does not refer to `bytes`.
 * @throws CodecError if no message can be decoded
 */
export function decodePacket(bytes: Uint8Array): DecodedPacket {
  if (bytes.length > packetBytesReceivedMax) {
    throw new CodecError("too-large", `the packet has ${bytes.length} bytes`);
  }
  const opened = new OpenedPacket();
  opened.read(bytes, checkedStart(bytes), bytes.length, 0);
  const { messages, dropped, fault } = opened;
  if (messages.length === 0) {
    throw new CodecError(fault ?? "malformed", "the packet has no valid message");
  }
  return { messages, dropped };
}

/** Verifies the checksum, if there is one, and returns the start of the content. */
function checkedStart(bytes: Uint8Array): number {
  if (bytes[0] !== messageTypes.checksum) return 0;
  if (bytes.length <= checksumBytes) {
    throw new CodecError("truncated", "the packet ends after its checksum");
  }
  const expected = new DataView(bytes.buffer, bytes.byteOffset).getInt32(1);
  if (CRC32.buf(bytes.subarray(checksumBytes)) !== expected) {
    throw new CodecError("malformed", "the checksum does not match");
  }
  return checksumBytes;
}

/** Collects the messages of a packet and limits nesting and decompression. */
class OpenedPacket {
  readonly messages: PacketMessage[] = [];
  dropped = 0;
  /** The error of the first skipped part. */
  fault: CodecErrorCode | undefined = undefined;
  #inflatedBytesLeft = packetInflatedBytesMax;

  /** Reads a message, compound or compressed message. `depth`: number of enclosing ones. */
  read(bytes: Uint8Array, start: number, end: number, depth: number): void {
    // An empty part: the byte at `start` already belongs to the next part.
    const type = start < end ? bytes[start] : undefined;
    if (type === messageTypes.compound || type === messageTypes.compress) {
      if (depth === packetNestingMax) this.#drop(1, "too-large");
      else if (type === messageTypes.compound) this.#readCompound(bytes, start, end, depth);
      else this.#readCompressed(bytes, start, end, depth);
      return;
    }
    const message = decodeMessage(bytes, start, end);
    if (typeof message === "string") this.#drop(1, message);
    else this.messages.push(message);
  }

  #readCompound(bytes: Uint8Array, start: number, end: number, depth: number): void {
    const count = bytes[start + 1] ?? 0;
    let length = start + 2;
    let at = length + 2 * count;
    if (count === 0 || at > end) {
      this.#drop(1, "truncated");
      return;
    }
    for (let part = 0; part < count; part += 1, length += 2) {
      const next = at + 256 * (bytes[length] ?? 0) + (bytes[length + 1] ?? 0);
      const isFull = this.messages.length + this.dropped >= packetMessagesMax;
      if (next > end || isFull) {
        this.#drop(count - part, isFull ? "too-large" : "truncated");
        return;
      }
      this.read(bytes, at, next, depth + 1);
      at = next;
    }
  }

  #readCompressed(bytes: Uint8Array, start: number, end: number, depth: number): void {
    const message = readCompressed(bytes, start + 1, end, this.#inflatedBytesLeft);
    if (typeof message === "string") {
      // Assumes that decompression used up the whole allowance before it failed.
      this.#inflatedBytesLeft = 0;
      this.#drop(1, message);
      return;
    }
    this.#inflatedBytesLeft -= message.length;
    this.read(message, 0, message.length, depth + 1);
  }

  #drop(parts: number, fault: CodecErrorCode): void {
    this.dropped += parts;
    this.fault ??= fault;
  }
}
