import type { ConfChangeSingle } from "../conf-change.ts";
import { NO_NODE } from "../ids.ts";
import { TYPES, oneOf } from "./change-type.ts";
import { STANDARD, type WireFormat } from "./format.ts";
import { WireReader } from "./reader.ts";
import { idSize, readId, readWide, wireId, writeId } from "./wide-ids.ts";
import { ABSENT, bytesSize, writeBytes, writeUint } from "./write.ts";

const ID = 0x08;
const TYPE = 0x10;
const NODE = 0x18;
const CONTEXT = 0x22;
const FIELDS = 4;

/** The older form of a membership change: one node, in one step. */
export interface ConfChangeV1 extends ConfChangeSingle {
  /**
   * The application's id for the change, up to 64 bits; the core does not read it. 0 when there is
   * none.
   */
  readonly id: bigint;
  /** Application data; the core does not read it. */
  readonly context: Uint8Array;
}

/**
 * Encodes a change of one member as raftpb ConfChange: the data of an entry of kind `conf-change`.
 */
export function encodeConfChangeV1(
  { id, type, node, context }: ConfChangeV1,
  { profile, ids }: WireFormat = STANDARD,
): Uint8Array {
  const hasId = id > 0n || profile === "gogo";
  const wire = wireId(node, ids);
  const idBytes = hasId ? 1 + idSize(id) : 0;
  const bytes = new Uint8Array(idBytes + 3 + idSize(wire) + bytesSize(context));
  let at = hasId ? writeId(bytes, 0, ID, id) : 0;
  at = writeUint(bytes, at, TYPE, TYPES.indexOf(type));
  at = writeId(bytes, at, NODE, wire);
  writeBytes(bytes, at, CONTEXT, context);
  return bytes;
}

/**
 * The inverse of {@link encodeConfChangeV1}. Absent fields are 0 or empty. The context is a view of
 * `bytes`.
 * @throws CodecError for malformed input.
 */
export function decodeConfChangeV1(
  bytes: Uint8Array,
  { ids }: WireFormat = STANDARD,
): ConfChangeV1 {
  const reader = new WireReader(bytes);
  let id = 0n;
  let type: ConfChangeSingle["type"] = "add-voter";
  let node = NO_NODE;
  let context = ABSENT;
  while (reader.at < bytes.byteLength) {
    const tag = reader.varint();
    if (tag === ID) id = readWide(reader);
    else if (tag === TYPE) type = oneOf(TYPES, reader.uint(), "change type");
    else if (tag === NODE) node = readId(reader, ids);
    else if (tag === CONTEXT) context = reader.data();
    else reader.skip(tag, FIELDS);
  }
  return { id, type, node, context };
}
