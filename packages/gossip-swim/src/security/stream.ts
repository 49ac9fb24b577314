import { assert } from "../internal/assert.ts";
import { ENCRYPTION_OVERHEAD_BYTES, encryptPayload } from "./encrypted-payload.ts";
import { SecurityError } from "./errors.ts";
import { encryptedStreamBytesMax } from "./limits.ts";
import { sealingKey, type Security } from "./security.ts";

/** First byte of an encrypted message on a stream. */
export const ENCRYPTED_MARK = 10;

/** Mark and length. */
export const ENCRYPTED_HEADER_BYTES = 5;

/** The side of a stream that writes a message. Only the dialer sends a label. */
export type StreamSide = "dialer" | "acceptor";

/**
 * Adds label and encryption to the single message that one side of a stream writes.
 * @throws SecurityError `too-large`: peers would reject it
 */
export function sealStream(plain: Uint8Array, security: Security, from: StreamSide): Uint8Array {
  assert(plain.length > 0, "an empty message is an error to others");
  const labelHeader = from === "dialer" ? security.labelHeader : new Uint8Array(0);
  const key = sealingKey(security);
  if (key === undefined) {
    return labelHeader.length === 0 ? plain : Buffer.concat([labelHeader, plain]);
  }
  const length = ENCRYPTION_OVERHEAD_BYTES + plain.length;
  if (length > encryptedStreamBytesMax) throw tooLarge(length);
  const boxStart = labelHeader.length + ENCRYPTED_HEADER_BYTES;
  const stream = Buffer.allocUnsafe(boxStart + length);
  stream.set(labelHeader);
  stream[labelHeader.length] = ENCRYPTED_MARK;
  stream.writeUInt32BE(length, labelHeader.length + 1);
  const header = stream.subarray(labelHeader.length, boxStart);
  const additionalData = streamData(header, security);
  encryptPayload(stream, boxStart, plain, { key, nonce: security.nextNonce(), additionalData });
  return stream;
}

/**
 * Additional authenticated data of an encrypted stream message: its header and the label, even if
 * no label is sent.
 */
export function streamData(header: Uint8Array, { label }: Security): Uint8Array {
  return Buffer.concat([header, label]);
}

export function tooLarge(length: number): SecurityError {
  return new SecurityError(
    "too-large",
    `an encrypted message of ${length} bytes: at most ${encryptedStreamBytesMax} are taken`,
  );
}
