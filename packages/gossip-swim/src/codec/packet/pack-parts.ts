import { assert } from "../../internal/assert.ts";
import { packetPartsMax } from "../../limits.ts";
import { messageTypes } from "../message-types.ts";
import { Packer } from "../msgpack/packer.ts";

/** Overhead of a compound message. */
export const compoundOverheadBytes = 2;

/** Overhead per part of a compound message. */
export const partOverheadBytes = 2;

const partBytesMax = 0xffff;

/** Shared by all callers; no state remains between calls. */
const packer = new Packer(16_384);

/**
 * Combines messages from `encodeMessage` into a packet: a single one unchanged, 2 to
 * `packetPartsMax` as a compound.
 *
 * Send the result immediately. Do not modify its bytes or transfer their buffer, because later
 * packets share it.
 */
export function packParts(parts: readonly Uint8Array[]): Uint8Array {
  const [first] = parts;
  assert(first !== undefined && parts.length <= packetPartsMax, "no parts, or too many");
  if (parts.length === 1) return first;
  packer.begin();
  packer.byte(messageTypes.compound);
  packer.byte(parts.length);
  for (const { length } of parts) {
    // memberlist 0.2 crashes on an empty part.
    assert(length > 0 && length <= partBytesMax, "a part of no bytes, or too many");
    packer.u16(length);
  }
  for (const part of parts) packer.raw(part);
  return packer.take();
}
