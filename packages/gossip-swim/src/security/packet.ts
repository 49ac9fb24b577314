import { assert } from "../internal/assert.ts";
import { isAt } from "../internal/bytes.ts";
import { ENCRYPTION_OVERHEAD_BYTES, decryptPayload, encryptPayload } from "./encrypted-payload.ts";
import { LABEL_MARK, sealingKey, type Security } from "./security.ts";

/** Why a packet was rejected: it has another label or none, no key decrypts it, or it is empty. */
export type PacketFault = "wrong-label" | "undecryptable" | "empty";

/** Bytes that {@link sealPacket} adds. */
export function packetOverheadBytes(security: Security): number {
  const key = sealingKey(security);
  return security.labelHeader.length + (key === undefined ? 0 : ENCRYPTION_OVERHEAD_BYTES);
}

/**
 * Adds the label, and encrypts if there are keys. Returns the packet itself if there is nothing to
 * do.
 */
export function sealPacket(plain: Uint8Array, security: Security): Uint8Array {
  assert(plain.length > 0, "an empty packet is an error to others");
  const { label, labelHeader, nextNonce } = security;
  const key = sealingKey(security);
  if (key === undefined) {
    return labelHeader.length === 0 ? plain : Buffer.concat([labelHeader, plain]);
  }
  const packet = Buffer.allocUnsafe(plain.length + packetOverheadBytes(security));
  packet.set(labelHeader);
  encryptPayload(packet, labelHeader.length, plain, {
    key,
    nonce: nextNonce(),
    additionalData: label,
  });
  return packet;
}

/**
 * Removes label and encryption. Returns a fault instead of throwing, because anyone can send
 * invalid packets, and they must be cheap to reject. The result may be a view of `bytes`.
 */
export function openPacket(bytes: Uint8Array, security: Security): Uint8Array | PacketFault {
  const body = withoutLabel(bytes, security);
  if (body === undefined) return "wrong-label";
  if (body.length === 0) return "empty";
  if (security.keyRing === undefined) return body;
  const plain = decryptPayload(body, security.keyRing.keys, security.label);
  // Until all nodes encrypt, a packet that does not decrypt is treated as plain text.
  return plain ?? (security.verifyIncoming ? "undecryptable" : body);
}

function withoutLabel(bytes: Uint8Array, security: Security): Uint8Array | undefined {
  const isLabelled = bytes[0] === LABEL_MARK;
  const { labelHeader, skipInboundLabelCheck } = security;
  if (skipInboundLabelCheck || labelHeader.length === 0) return isLabelled ? undefined : bytes;
  return isAt(bytes, 0, labelHeader) ? bytes.subarray(labelHeader.length) : undefined;
}
