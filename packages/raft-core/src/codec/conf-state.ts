import type { ConfState } from "../entry.ts";
import type { NodeId } from "../ids.ts";
import { STANDARD, type WireFormat } from "./format.ts";
import { LIST_ELEMENTS_MAX } from "./limits.ts";
import { WireReader, checkListLimit } from "./reader.ts";
import { idSize, readId, type WideIds, wireId, writeId } from "./wide-ids.ts";
import { writeUint } from "./write.ts";

/**
 * Tags of the id lists when every id is a field of its own. Packed lists have wire type 2 instead.
 */
const VOTERS = 0x08;
const LEARNERS = 0x10;
const VOTERS_OUTGOING = 0x18;
const LEARNERS_NEXT = 0x20;
const AUTO_LEAVE = 0x28;
const VARINT = 0;
const PACKED = 2;
const FIELDS = 5;

/** Encoded size in bytes. */
export function confStateSize(state: ConfState, ids: WideIds | undefined): number {
  const { voters, learners, votersOutgoing, learnersNext } = state;
  const lists = idsSize(voters, ids) + idsSize(learners, ids);
  return lists + idsSize(votersOutgoing, ids) + idsSize(learnersNext, ids) + 2;
}

function idsSize(list: readonly NodeId[], ids: WideIds | undefined): number {
  let size = list.length;
  for (const id of list) size += idSize(wireId(id, ids));
  return size;
}

/** Writes {@link confStateSize} bytes; returns the offset after them. */
export function writeConfState(
  target: Uint8Array,
  offset: number,
  state: ConfState,
  ids: WideIds | undefined,
): number {
  let at = offset;
  for (const id of state.voters) at = writeId(target, at, VOTERS, wireId(id, ids));
  for (const id of state.learners) at = writeId(target, at, LEARNERS, wireId(id, ids));
  for (const id of state.votersOutgoing) at = writeId(target, at, VOTERS_OUTGOING, wireId(id, ids));
  for (const id of state.learnersNext) at = writeId(target, at, LEARNERS_NEXT, wireId(id, ids));
  return writeUint(target, at, AUTO_LEAVE, state.autoLeave ? 1 : 0);
}

/** Encodes the members as raftpb ConfState. Both profiles write the same bytes. */
export function encodeConfState(state: ConfState, { ids }: WireFormat = STANDARD): Uint8Array {
  const bytes = new Uint8Array(confStateSize(state, ids));
  writeConfState(bytes, 0, state, ids);
  return bytes;
}

/** A ConfState while it is decoded. */
export interface ConfStateDraft {
  readonly voters: NodeId[];
  readonly learners: NodeId[];
  readonly votersOutgoing: NodeId[];
  readonly learnersNext: NodeId[];
  autoLeave: boolean;
}

/** A draft without members. */
export function confStateDraft(): ConfStateDraft {
  return { voters: [], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
}

/**
 * The inverse of {@link encodeConfState}. Lists keep their order and may be packed.
 * @throws CodecError for malformed input.
 */
export function decodeConfState(bytes: Uint8Array, { ids }: WireFormat = STANDARD): ConfState {
  const state = confStateDraft();
  readConfState(new WireReader(bytes), bytes.byteLength, state, ids);
  return state;
}

/** Decodes members up to `end` and adds them to the draft. */
export function readConfState(
  reader: WireReader,
  end: number,
  draft: ConfStateDraft,
  ids: WideIds | undefined,
): void {
  while (reader.at < end) {
    const tag = reader.varint();
    if (tag === AUTO_LEAVE) draft.autoLeave = reader.bool();
    else {
      const list = listOf(draft, Math.floor(tag / 8));
      if (list !== undefined && tag % 8 === VARINT) readInto(list, reader, ids);
      else if (list !== undefined && tag % 8 === PACKED) readPacked(list, reader, ids);
      else reader.skip(tag, FIELDS);
    }
  }
  reader.close(end);
}

function listOf(draft: ConfStateDraft, field: number): NodeId[] | undefined {
  return [draft.voters, draft.learners, draft.votersOutgoing, draft.learnersNext][field - 1];
}

function readPacked(list: NodeId[], reader: WireReader, ids: WideIds | undefined): void {
  const end = reader.block();
  while (reader.at < end) readInto(list, reader, ids);
  reader.close(end);
}

function readInto(list: NodeId[], reader: WireReader, ids: WideIds | undefined): void {
  checkListLimit(list, LIST_ELEMENTS_MAX);
  list.push(readId(reader, ids));
}
