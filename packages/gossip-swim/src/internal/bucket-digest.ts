import { assert } from "./assert.ts";

/** A small digest that shows where two nodes' data differs. Items are assigned to buckets by the hash of their name. Each bucket has a checksum, which is equal on all nodes that hold the same items in it. */
export class BucketDigest {
  readonly #marks: Uint32Array;
  #total = 0;

  constructor(parts: number) {
    assert(parts % 8 === 0, "there is a bit per part in whole bytes");
    this.#marks = new Uint32Array(parts);
  }

  /** Adds an item, or removes it if it is present. `mark` is a 32-bit hash of the item's content. */
  toggle(hash: number, mark: number): void {
    const part = hash % this.#marks.length;
    this.#marks[part] = ((this.#marks[part] ?? 0) ^ mark) >>> 0;
    this.#total ^= mark;
  }

  /** The combined checksum of all buckets. */
  get total(): number {
    return this.#total >>> 0;
  }

  /** Encodes the digest for another node: a u32 per bucket. */
  encode(): Uint8Array {
    const bytes = new Uint8Array(4 * this.#marks.length);
    const view = new DataView(bytes.buffer);
    for (const [part, mark] of this.#marks.entries()) view.setUint32(4 * part, mark);
    return bytes;
  }

  /**
   * Compares with another node's digest. Returns one bit per bucket, set where they differ; undefined if the digest is
   * invalid.
   */
  compare(encoded: Uint8Array): Uint8Array | undefined {
    if (encoded.length !== 4 * this.#marks.length) return undefined;
    const view = new DataView(encoded.buffer, encoded.byteOffset);
    const parts = new Uint8Array(this.#marks.length / 8);
    for (const [part, mark] of this.#marks.entries()) {
      if (mark !== view.getUint32(4 * part))
        parts[part >> 3] = (parts[part >> 3] ?? 0) | (1 << (part & 7));
    }
    return parts;
  }
}

/** Whether an item belongs to one of the buckets that {@link BucketDigest.compare} found. */
export function isInBuckets(parts: Uint8Array, hash: number): boolean {
  const part = hash % (8 * parts.length);
  return ((parts[part >> 3] ?? 0) & (1 << (part & 7))) !== 0;
}
