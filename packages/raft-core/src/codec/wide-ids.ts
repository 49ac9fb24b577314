import { isMemberId, NO_NODE, type NodeId } from "../ids.ts";
import { CodecError } from "./errors.ts";
import type { WireReader } from "./reader.ts";
import { varintSize, writeUint } from "./write.ts";

const CONTINUATION_BIT = 0x80n;

/**
 * Maps node ids to 64-bit ids on the wire, such as etcd's; ids in the core are safe integers. Both
 * functions must be each other's inverse and always return the same result for the same id. Never
 * called with 0 (no node).
 */
export interface WideIds {
  /** Returns the wire id of a node, from 1 to 2^64 - 1. */
  toWire(id: NodeId): bigint;
  /**
   * Returns the node id for a wire id, or undefined for an unknown id: decoding then fails with
   * CodecError `unknown-value`.
   */
  fromWire(wire: bigint): NodeId | undefined;
}

/** {@link WideIds} as a table that can grow. */
export interface WideIdTable extends WideIds {
  /**
   * Adds a pair. Call it for a new member before any message names that member.
   * @throws RangeError when either id is already paired with another.
   */
  add(id: NodeId, wire: bigint): void;
}

/**
 * Creates a table of ids. Its `toWire` throws a RangeError for a node that is not in it.
 * @throws RangeError as `add`
 * does.
 */
export function createWideIdTable(pairs: Iterable<readonly [NodeId, bigint]> = []): WideIdTable {
  const wires = new Map<NodeId, bigint>();
  const ids = new Map<bigint, NodeId>();
  const table: WideIdTable = {
    add(id, wire) {
      checkedWire(wire);
      if ((wires.get(id) ?? wire) !== wire || (ids.get(wire) ?? id) !== id) {
        throw new RangeError(`${id} or ${wire} is taken`);
      }
      wires.set(id, wire);
      ids.set(wire, id);
    },
    toWire(id) {
      const wire = wires.get(id);
      if (wire === undefined) throw new RangeError(`unknown node ${id}`);
      return wire;
    },
    fromWire: (wire) => ids.get(wire),
  };
  for (const [id, wire] of pairs) table.add(id, wire);
  return table;
}

/**
 * The id of a node on the wire.
 * @throws RangeError when it does not fit 64 bits, and whatever `toWire` throws.
 */
export function wireId(id: NodeId, ids: WideIds | undefined): number | bigint {
  return ids === undefined || id === NO_NODE ? id : checkedWire(ids.toWire(id));
}

function checkedWire(wire: unknown): bigint {
  if (typeof wire !== "bigint") throw new RangeError(`a wire id must be a bigint: ${String(wire)}`);
  if (wire > 0n && BigInt.asUintN(64, wire) === wire) return wire;
  throw new RangeError(`not an id of 64 bits: ${wire}`);
}

/** Size of a {@link wireId} as a varint. */
export function idSize(id: number | bigint): number {
  if (typeof id === "number") return varintSize(id);
  let size = 1;
  for (let rest = id; rest >= CONTINUATION_BIT; rest /= CONTINUATION_BIT) size += 1;
  return size;
}

/** Writes a field that holds a {@link wireId}; returns the offset after it. */
export function writeId(
  target: Uint8Array,
  offset: number,
  tag: number,
  id: number | bigint,
): number {
  if (typeof id === "number") return writeUint(target, offset, tag, id);
  target[offset] = tag;
  let at = offset + 1;
  let rest = id;
  for (; rest >= CONTINUATION_BIT; rest /= CONTINUATION_BIT) {
    target[at++] = Number((rest % CONTINUATION_BIT) | CONTINUATION_BIT);
  }
  target[at++] = Number(rest);
  return at;
}

/**
 * Reads a node id.
 * @throws CodecError `unsafe-integer` without `ids`, `unknown-value` with them.
 */
export function readId(reader: WireReader, ids: WideIds | undefined): NodeId {
  if (ids === undefined) return reader.uint() as NodeId;
  const wire = readWide(reader);
  if (wire === 0n) return NO_NODE;
  const id = ids.fromWire(wire);
  if (id === undefined) throw new CodecError("unknown-value", `unknown node ${wire}`);
  if (isMemberId(id)) return id;
  throw new CodecError("unknown-value", `fromWire gave no node id for ${wire}`);
}

/** Reads a number of up to 64 bits exactly. */
export function readWide(reader: WireReader): bigint {
  const start = reader.at;
  reader.varint();
  let value = 0n;
  for (let at = reader.at - 1; at >= start; at -= 1) {
    value = value * CONTINUATION_BIT + BigInt((reader.bytes[at] ?? 0) & 0x7f);
  }
  return value;
}
