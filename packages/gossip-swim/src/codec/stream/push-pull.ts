import { CodecError } from "../../errors.ts";
import { stateEntriesMax, userBytesMax } from "../../limits.ts";
import { readEntry, writeEntry } from "../message/announcement.ts";
import { messageTypes } from "../message-types.ts";
import type { Packer } from "../msgpack/packer.ts";
import { shapeOf } from "../msgpack/shape.ts";
import { StructReader } from "../msgpack/struct-reader.ts";
import { ValueScanner } from "../msgpack/value-scanner.ts";
import type { PushPullMessage, StateEntry } from "../wire-messages.ts";
import type { ByteQueue, IncrementalParser } from "./byte-queue.ts";

const header = shapeOf("Nodes", "UserStateLen", "Join");
const u32Max = 0xffff_ffff;

/** Writes a push/pull with its type byte: a header, the members, and the application's state. */
export function writePushPull(packer: Packer, message: PushPullMessage): void {
  const { keys } = header;
  packer.byte(messageTypes.pushPull);
  packer.map(3);
  packer.raw(keys.Join);
  packer.bool(message.isJoin);
  packer.raw(keys.Nodes);
  packer.uint(message.entries.length);
  packer.raw(keys.UserStateLen);
  packer.uint(message.userState.length);
  for (const entry of message.entries) writeEntry(packer, entry);
  packer.raw(message.userState);
}

/** Counts what was skipped in a message. */
export interface DropCounter {
  entries: number;
}

/**
 * Reads a push/pull after its type byte. Skips and counts invalid members.
 * @throws CodecError if the header is invalid or announces too much
 */
export function* readPushPull(
  queue: ByteQueue,
  dropped: DropCounter,
): IncrementalParser<PushPullMessage> {
  const start = yield* queue.value();
  const { isJoin, nodes, userStateLength } = readHeader(queue.bytes, start, queue.start);
  const entries: StateEntry[] = [];
  const scanner = new ValueScanner();
  while (entries.length + dropped.entries < nodes) {
    const end = scanner.endOf(queue.bytes, queue.start, queue.end);
    if (end < 0) {
      yield;
      continue;
    }
    const entry = readEntry(queue.bytes, queue.start, end);
    if (typeof entry === "string") dropped.entries += 1;
    else entries.push(entry);
    queue.start = end;
  }
  const userState = yield* queue.raw(userStateLength, userBytesMax);
  return { type: "push-pull", isJoin, entries, userState };
}

function readHeader(bytes: Uint8Array, start: number, end: number) {
  const reader = new StructReader(header, bytes, start, end);
  let isJoin = false;
  let nodes = 0;
  let userStateLength = 0;
  for (let field = reader.field(); field !== undefined; field = reader.field()) {
    switch (field) {
      case "Join":
        isJoin = reader.bool();
        break;
      case "Nodes":
        nodes = reader.uint(u32Max);
        break;
      case "UserStateLen":
        userStateLength = reader.uint(u32Max);
        break;
    }
  }
  if (reader.fault !== undefined) {
    throw new CodecError(reader.fault, "invalid header of a state exchange");
  }
  if (nodes > stateEntriesMax) {
    throw new CodecError(
      "too-large",
      `the sender announces ${nodes} members; the limit is ${stateEntriesMax}`,
    );
  }
  return { isJoin, nodes, userStateLength };
}
