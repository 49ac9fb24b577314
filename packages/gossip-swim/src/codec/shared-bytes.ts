import { isAt } from "../internal/bytes.ts";
import { copyOf, noBytes } from "./bytes.ts";

/** Longer fields are rarely equal, and comparing them takes longer than copying. */
const lengthMax = 64;
const slotBits = 13;
const hashFactor = 0x9e37_79b1;

/** A cache of recently read fields, indexed by hash. It never changes a result. At most 3 MB. */
const slots = Array.from({ length: 1 << slotBits }, () => noBytes);

/**
 * Copies a part of `bytes` that is kept and never modified: addresses, versions, meta. Equal parts
 * usually share one array. Separate arrays would take more than 200 bytes each, and many messages
 * describe the same member.
 */
export function sharedCopyOf(bytes: Uint8Array, start: number, end: number): Uint8Array {
  const length = end - start;
  if (length === 0) return noBytes;
  if (length > lengthMax) return copyOf(bytes, start, end);
  let hash = length;
  for (let at = start; at < end; at += 1) hash = Math.imul(hash ^ (bytes[at] ?? 0), hashFactor);
  const slot = hash >>> (32 - slotBits);
  const known = slots[slot] ?? noBytes;
  if (known.length === length && isAt(bytes, start, known)) return known;
  const copy = copyOf(bytes, start, end);
  slots[slot] = copy;
  return copy;
}
