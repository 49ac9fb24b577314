import type { LogIndex, Message, NodeId } from "@waggle/raft-core";
import { decodeMessage } from "@waggle/raft-core/codec";
import { RaftNodeError } from "../errors.ts";
import { FRAME_BYTES_MAX, MESSAGES_PER_FRAME_MAX } from "../limits.ts";

/**
 * Frame formats. All numbers are little-endian.
 *
 * ```
 * hello      u8 1, u64 from, u64 to                       first frame of every connection
 *            u8 2, u64 from, u64 to, group id             the same for protocols without reports; see report.ts
 * messages   (u32 length, raftpb Message), repeated       raft/1; see snapshot-frames.ts for raft-snapshot/1
 * verdict    u8 1 or 2, u64 index                         raft/1, to the dialer: it is not a member as of that entry;
 *                                                         2: it was one before
 * ```
 */
export interface Hello {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly groupId?: string | undefined;
}

/** The frames that a connection receives. */
export type Frames = AsyncIterator<Uint8Array>;

const HELLO_BYTES = 17;
const HELLO_VERSION = 1;
const HELLO_VERSION_WITH_GROUP = 2;
const LENGTH_BYTES = 4;
const NOTICE_BYTES = 9;
const NOTICE_NON_MEMBER = 1;
const NOTICE_REMOVED = 2;
const U32 = 0x1_0000_0000;

export function encodeHello({ from, to, groupId }: Hello): Uint8Array {
  const group = new TextEncoder().encode(groupId);
  const frame = new Uint8Array(HELLO_BYTES + group.byteLength);
  const view = viewOf(frame);
  frame[0] = groupId === undefined ? HELLO_VERSION : HELLO_VERSION_WITH_GROUP;
  setU64(view, 1, from);
  setU64(view, 9, to);
  frame.set(group, HELLO_BYTES);
  return frame;
}

/** @throws RaftNodeError `protocol`. */
export function decodeHello(frame: Uint8Array): Hello {
  const hasGroup = frame.byteLength > HELLO_BYTES;
  const version = hasGroup ? HELLO_VERSION_WITH_GROUP : HELLO_VERSION;
  if (frame.byteLength < HELLO_BYTES || frame[0] !== version) {
    throw protocolError("the first frame is not a hello frame");
  }
  const view = viewOf(frame);
  const groupId = hasGroup ? new TextDecoder().decode(frame.subarray(HELLO_BYTES)) : undefined;
  return { from: getU64(view, 1) as NodeId, to: getU64(view, 9) as NodeId, groupId };
}

/** Encodes a frame with several messages. */
export function encodeMessages(messages: readonly Uint8Array[]): Uint8Array {
  const length = messages.reduce((sum, { byteLength }) => sum + LENGTH_BYTES + byteLength, 0);
  const frame = new Uint8Array(length);
  const view = viewOf(frame);
  let offset = 0;
  for (const message of messages) {
    view.setUint32(offset, message.byteLength, true);
    frame.set(message, offset + LENGTH_BYTES);
    offset += LENGTH_BYTES + message.byteLength;
  }
  return frame;
}

/**
 * Decodes all messages of a frame. Do not modify the frame afterwards.
 * @throws RaftNodeError `protocol`, CodecError.
 */
export function decodeMessages(received: Uint8Array): readonly Message[] {
  return splitFrame(received).map((bytes) => decodeMessage(bytes));
}

/** The reverse of {@link encodeMessages}. @throws RaftNodeError `protocol`. */
export function splitFrame(received: Uint8Array): readonly Uint8Array[] {
  if (received.byteLength > FRAME_BYTES_MAX) throw malformed("the frame is too long");
  // The log keeps views of this copy. The transport may reuse its buffer, or it may be a part of a
  // large one.
  const frame = new Uint8Array(received);
  const view = viewOf(frame);
  const messages: Uint8Array[] = [];
  let offset = 0;
  while (offset < frame.byteLength) {
    if (offset + LENGTH_BYTES > frame.byteLength) throw malformed("a message length is incomplete");
    const start = offset + LENGTH_BYTES;
    const end = start + view.getUint32(offset, true);
    if (end > frame.byteLength) throw malformed("a message is incomplete");
    if (messages.length >= MESSAGES_PER_FRAME_MAX) throw malformed("too many messages");
    messages.push(frame.subarray(start, end));
    offset = end;
  }
  return messages;
}

/** The notice (a `verdict` frame) that tells a node that it is not a member. */
export interface NonMemberNotice {
  /** Index of the last entry that the peer has applied. */
  readonly index: LogIndex;
  /** Whether the peer has seen the removal of the node. */
  readonly wasRemoved: boolean;
}

export function encodeNonMemberNotice({ index, wasRemoved }: NonMemberNotice): Uint8Array {
  const frame = new Uint8Array(NOTICE_BYTES);
  frame[0] = wasRemoved ? NOTICE_REMOVED : NOTICE_NON_MEMBER;
  setU64(viewOf(frame), 1, index);
  return frame;
}

/** @throws RaftNodeError `protocol`. */
export function decodeNonMemberNotice(frame: Uint8Array): NonMemberNotice {
  const wasRemoved = frame[0] === NOTICE_REMOVED;
  if (frame.byteLength !== NOTICE_BYTES || !(wasRemoved || frame[0] === NOTICE_NON_MEMBER)) {
    throw malformed("invalid verdict");
  }
  return { index: getU64(viewOf(frame), 1) as LogIndex, wasRemoved };
}

/** Returns a DataView of a frame. */
export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** Writes a safe integer as 8 bytes. */
export function setU64(view: DataView, offset: number, value: number): void {
  view.setUint32(offset, value % U32, true);
  view.setUint32(offset + 4, Math.floor(value / U32), true);
}

/** Reads an integer of 8 bytes. @throws RaftNodeError `protocol` if it is not a safe integer. */
export function getU64(view: DataView, offset: number): number {
  const value = view.getUint32(offset + 4, true) * U32 + view.getUint32(offset, true);
  if (!Number.isSafeInteger(value)) throw malformed("a number is out of range");
  return value;
}

/** The error for an invalid frame. */
export function malformed(reason: string): RaftNodeError {
  return protocolError(`invalid frame: ${reason}`);
}

/** The error for a peer that violates the protocol. */
export function protocolError(message: string): RaftNodeError {
  return new RaftNodeError("protocol", message);
}
