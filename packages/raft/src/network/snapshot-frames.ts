import type { SnapshotMessage } from "@waggle/raft-core";
import { decodeMessage, encodeMessage } from "@waggle/raft-core/codec";
import { getU64, malformed, setU64, viewOf } from "./frames.ts";

/**
 * Frames of `raft-snapshot/1` after the hello frame. All numbers are little-endian.
 *
 * ```
 * sender                                      receiver
 * offer    u64 bytes of data, raftpb Message
 *                                             u8 1, u64 offset   send the data from this offset
 *                                             u8 2               accepted: no data needed, or all is stored
 *                                             u8 0, u8 reason    refused, at any time
 * data     frames of at least one byte, from the offset to the end
 * digest   u32 CRC-32 of all data, including data before the offset
 * ```
 */
export interface SnapshotOffer {
  readonly byteLength: number;
  readonly message: SnapshotMessage;
}

/**
 * Why a snapshot is refused: another transfer is running, the member knows a later term, the
 * snapshot is too large, the disk is full, the checksum does not match, or the store failed.
 */
export type SnapshotRefusal = (typeof REFUSALS)[number];

/** The receiver's response. */
export type SnapshotResponse =
  | { readonly type: "go-on"; readonly offset: number }
  | { readonly type: "taken" }
  | { readonly type: "refused"; readonly reason: SnapshotRefusal };

const OFFER_BYTES = 8;
const SEND_BYTES = 9;
const REFUSED = 0;
const SEND = 1;
const ACCEPTED = 2;
/** A reason is sent as its position in this list. */
const REFUSALS = ["busy", "stale", "too-large", "disk-full", "checksum", "not-stored"] as const;

export function encodeSnapshotOffer({ byteLength, message }: SnapshotOffer): Uint8Array {
  const encoded = encodeMessage(message);
  const frame = new Uint8Array(OFFER_BYTES + encoded.byteLength);
  setU64(viewOf(frame), 0, byteLength);
  frame.set(encoded, OFFER_BYTES);
  return frame;
}

/** @throws RaftNodeError `protocol`, CodecError. */
export function decodeSnapshotOffer(frame: Uint8Array): SnapshotOffer {
  if (frame.byteLength < OFFER_BYTES) throw malformed("the snapshot offer is incomplete");
  const message = decodeMessage(new Uint8Array(frame.subarray(OFFER_BYTES)));
  if (message.type !== "snapshot") {
    throw malformed(`expected a snapshot message, got ${message.type}`);
  }
  return { byteLength: getU64(viewOf(frame), 0), message };
}

export function encodeSnapshotResponse(answer: SnapshotResponse): Uint8Array {
  switch (answer.type) {
    case "refused":
      return new Uint8Array([REFUSED, REFUSALS.indexOf(answer.reason)]);
    case "taken":
      return new Uint8Array([ACCEPTED]);
    case "go-on": {
      const frame = new Uint8Array(SEND_BYTES);
      frame[0] = SEND;
      setU64(viewOf(frame), 1, answer.offset);
      return frame;
    }
  }
}

/** @throws RaftNodeError `protocol`. */
export function decodeSnapshotResponse(frame: Uint8Array): SnapshotResponse {
  if (frame[0] === SEND && frame.byteLength === SEND_BYTES) {
    return { type: "go-on", offset: getU64(viewOf(frame), 1) };
  }
  if (frame[0] === ACCEPTED && frame.byteLength === 1) return { type: "taken" };
  const reason = REFUSALS[frame[1] ?? REFUSALS.length];
  if (frame[0] === REFUSED && frame.byteLength === 2 && reason !== undefined) {
    return { type: "refused", reason };
  }
  throw malformed("invalid answer to a snapshot");
}

export function encodeSnapshotDigest(crc32: number): Uint8Array {
  const frame = new Uint8Array(4);
  viewOf(frame).setUint32(0, crc32, true);
  return frame;
}

/** @throws RaftNodeError `protocol`. */
export function decodeSnapshotDigest(frame: Uint8Array): number {
  if (frame.byteLength !== 4) {
    throw malformed("expected the digest of the snapshot; its length differs from the offer");
  }
  return viewOf(frame).getUint32(0, true);
}
