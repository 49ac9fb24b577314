import { randomBytes as systemRandomBytes } from "node:crypto";
import { assert } from "./internal/assert.ts";
import { toBase36 } from "./internal/base36.ts";
import { OBJECT_ID_DIGITS } from "./limits.ts";

/**
 * Returns `count` random bytes. The default is the system's generator; a simulation can use its
 * own.
 */
export type RandomBytes = (count: number) => Uint8Array;

const OBJECT_ID_BYTES = 16;
const POOL_BYTES = 128 * OBJECT_ID_BYTES;

let pool: Uint8Array = new Uint8Array(0);

/**
 * Fetches the system's random bytes for many ids in one call, as `crypto.randomUUID` does, because
 * the overhead per call dominates.
 */
function pooledRandomBytes(count: number): Uint8Array {
  if (pool.length < count) pool = systemRandomBytes(POOL_BYTES);
  const bytes = pool.subarray(0, count);
  pool = pool.subarray(count);
  return bytes;
}

/** Creates the id of a new object: 128 random bits as 25 characters `[0-9a-z]`. */
export function createObjectId(randomBytes: RandomBytes = pooledRandomBytes): string {
  return toBase36(take(randomBytes, OBJECT_ID_BYTES), OBJECT_ID_DIGITS);
}

/**
 * Creates the Raft id of a new manager: a random integer from 1 to 2^53 - 1. Raft ids must never be
 * reused; a collision is practically impossible.
 */
export function createRaftId(randomBytes: RandomBytes = systemRandomBytes): number {
  for (;;) {
    const bytes = take(randomBytes, 7);
    const high = (bytes[0] ?? 0) & 0x1f;
    const value = bytes.subarray(1).reduce((sum, byte) => sum * 256 + byte, high);
    // In Raft, 0 means "no node".
    if (value !== 0) return value;
  }
}

function take(randomBytes: RandomBytes, count: number): Uint8Array {
  const bytes = randomBytes(count);
  assert(bytes.length === count, "the generator returns the requested number of bytes");
  return bytes;
}
