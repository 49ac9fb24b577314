import { ByteQueue } from "../codec/stream/byte-queue.ts";
import { decryptPayload } from "./encrypted-payload.ts";
import { SecurityError } from "./errors.ts";
import { encryptedStreamBytesMax } from "./limits.ts";
import { LABEL_MARK, type Security } from "./security.ts";
import {
  ENCRYPTED_HEADER_BYTES,
  ENCRYPTED_MARK,
  streamData,
  tooLarge,
  type StreamSide,
} from "./stream.ts";

/**
 * Removes label and encryption from the bytes that one side of a stream writes.
 *
 * ```text
 * header ──► box ──► done
 *   └──────► plain
 * ```
 */
export class StreamDecryptor {
  readonly #security: Security;
  readonly #from: StreamSide;
  #step: "header" | "box" | "plain" | "done" = "header";
  /** The first bytes, until the header is complete: a few bytes and at most one chunk. */
  #held: Uint8Array = new Uint8Array(0);
  #additionalData: Uint8Array = new Uint8Array(0);
  /**
   * Buffers the encrypted message. It grows only as bytes arrive, so a peer cannot force an
   * allocation by announcing a length.
   */
  #box = new ByteQueue();
  #boxBytes = 0;

  constructor(security: Security, from: StreamSide) {
    this.#security = security;
    this.#from = from;
  }

  /**
   * Returns the next decrypted bytes, if any. An encrypted message is returned whole at its end;
   * bytes after it are ignored. After an error, the stream must be dropped.
   * @throws SecurityError `wrong-label`, `not-encrypted`, `no-keys`, `undecryptable`, `too-large`
   */
  push(chunk: Uint8Array): Uint8Array | undefined {
    switch (this.#step) {
      case "header":
        this.#held = this.#held.length === 0 ? chunk : Buffer.concat([this.#held, chunk]);
        return this.#readHeader();
      case "box":
        return this.#gather(chunk);
      case "plain":
        return chunk;
      case "done":
        return undefined;
    }
  }

  #readHeader(): Uint8Array | undefined {
    const labelLength = this.#from === "dialer" ? labelHeaderLength(this.#held, this.#security) : 0;
    if (labelLength === undefined) return undefined;
    const message = this.#held.subarray(labelLength);
    if (message.length === 0) return undefined;
    const isEncrypted = message[0] === ENCRYPTED_MARK;
    checkEncryption(isEncrypted, this.#security);
    if (!isEncrypted) {
      this.#step = "plain";
      this.#held = new Uint8Array(0);
      return message;
    }
    if (message.length < ENCRYPTED_HEADER_BYTES) return undefined;
    const header = Buffer.from(message.subarray(0, ENCRYPTED_HEADER_BYTES));
    const length = header.readUInt32BE(1);
    if (length > encryptedStreamBytesMax) throw tooLarge(length);
    this.#step = "box";
    this.#held = new Uint8Array(0);
    this.#additionalData = streamData(header, this.#security);
    this.#boxBytes = length;
    return this.#gather(message.subarray(ENCRYPTED_HEADER_BYTES));
  }

  #gather(chunk: Uint8Array): Uint8Array | undefined {
    this.#box.append(chunk.subarray(0, this.#boxBytes - this.#box.length));
    if (this.#box.length < this.#boxBytes) return undefined;
    const box = this.#box.bytes.subarray(0, this.#boxBytes);
    this.#step = "done";
    this.#box = new ByteQueue();
    const plain = decryptPayload(box, this.#security.keyRing?.keys ?? [], this.#additionalData);
    if (plain === undefined) {
      throw new SecurityError("undecryptable", "no key of this node decrypts the message");
    }
    return plain;
  }
}

/** Length of the label header, 0 without one. Undefined while it is incomplete. */
function labelHeaderLength(bytes: Uint8Array, security: Security): number | undefined {
  const expected = security.skipInboundLabelCheck ? new Uint8Array(0) : security.labelHeader;
  const common = Math.min(bytes.length, expected.length);
  const isRight =
    expected.length === 0
      ? bytes[0] !== LABEL_MARK
      : Buffer.compare(bytes.subarray(0, common), expected.subarray(0, common)) === 0;
  if (!isRight) {
    throw new SecurityError(
      "wrong-label",
      "the label of the stream does not match the label of this node",
    );
  }
  return bytes.length < expected.length ? undefined : expected.length;
}

function checkEncryption(isEncrypted: boolean, { keyRing, verifyIncoming }: Security): void {
  if (isEncrypted && keyRing === undefined) {
    throw new SecurityError("no-keys", "the message is encrypted, but this node has no keys");
  }
  if (!isEncrypted && keyRing !== undefined && verifyIncoming) {
    throw new SecurityError("not-encrypted", "this node accepts only encrypted messages");
  }
}
