import { assert } from "./assert.ts";

/**
 * A small digest that shows where two nodes' data differs. Items are assigned to buckets by the
 * hash of their name. Each bucket has a checksum, which is equal on all nodes that hold the same
 * items in it.
 */
export class BucketDigest {
  readonly #checksums: Uint32Array;
  #total = 0;

  constructor(buckets: number) {
    assert(buckets % 8 === 0, "there is a bit per part in whole bytes");
    this.#checksums = new Uint32Array(buckets);
  }

  /**
   * Adds an item, or removes it if it is present. `mark` is a 32-bit hash of the item's content.
   */
  toggle(hash: number, mark: number): void {
    const bucket = hash % this.#checksums.length;
    this.#checksums[bucket] = ((this.#checksums[bucket] ?? 0) ^ mark) >>> 0;
    this.#total ^= mark;
  }

  /** The combined checksum of all buckets. */
  get total(): number {
    return this.#total >>> 0;
  }

  /** Encodes the digest for another node: a u32 per bucket. */
  encode(): Uint8Array {
    const bytes = new Uint8Array(4 * this.#checksums.length);
    const view = new DataView(bytes.buffer);
    for (const [bucket, mark] of this.#checksums.entries()) view.setUint32(4 * bucket, mark);
    return bytes;
  }

  /**
   * Compares with another node's digest. Returns one bit per bucket, set where they differ;
   * undefined if the digest is invalid.
   */
  compare(encoded: Uint8Array): Uint8Array | undefined {
    if (encoded.length !== 4 * this.#checksums.length) return undefined;
    const view = new DataView(encoded.buffer, encoded.byteOffset);
    const buckets = new Uint8Array(this.#checksums.length / 8);
    for (const [bucket, mark] of this.#checksums.entries()) {
      if (mark !== view.getUint32(4 * bucket)) {
        buckets[bucket >> 3] = (buckets[bucket >> 3] ?? 0) | (1 << (bucket & 7));
      }
    }
    return buckets;
  }
}

/** Whether an item belongs to one of the buckets that {@link BucketDigest.compare} found. */
export function isInBuckets(buckets: Uint8Array, hash: number): boolean {
  const bucket = hash % (8 * buckets.length);
  return ((buckets[bucket >> 3] ?? 0) & (1 << (bucket & 7))) !== 0;
}
