/*
 * A digest lets a manager find what an agent lacks without knowing what was sent before. Items are
 * divided into buckets by their id, and each bucket has the sum of the 64-bit hashes of its items.
 * The hash is part of the protocol: if it differed between releases, everything would be resent.
 */
import { DIGEST_BUCKETS_MAX } from "../limits.ts";
import type { Config, Secret } from "../objects/file-content.ts";
import type { Dependency } from "./dependencies.ts";
import type { StaleBuckets } from "./messages.ts";

/** The dependencies that a digest covers. Their number grows with the swarm. */
export type NetworkItem = Exclude<Dependency, Secret | Config>;

/** A sent digest has buckets of about this size, as long as their maximum number allows it. */
const ITEMS_PER_BUCKET = 4;
const CHARS_PER_BUCKET = 16;

const FNV_OFFSET = 0x811c9dc5 | 0;
const FNV_PRIME = 0x01000193;
const SECOND_PRIME = 0x27d4eb2f;

interface Sum {
  high: number;
  low: number;
}

/** The hash of an item's id, and the two halves of the hash of its contents. */
export type ItemHash = readonly [id: number, high: number, low: number];

/** Hashes an item as JSON represents it. The order of keys does not matter. */
export function hashItem(item: NetworkItem): ItemHash {
  const sum = { high: 0, low: 0 };
  addValue(sum, item, FNV_OFFSET);
  return [hashId(item.id), sum.high, sum.low];
}

function hashId(id: string): number {
  return hashText(id, FNV_OFFSET) >>> 0;
}

/** Returns a function that tells whether the item with an id is in one of these buckets. */
export function inBuckets({ count, indexes }: StaleBuckets): (id: string) => boolean {
  const stale = new Set(indexes);
  return (id) => stale.size > 0 && stale.has(hashId(id) % count);
}

/** The digest of a set of items. Adding or removing one takes constant time. */
export class NetworkDigest {
  /** Two numbers for each bucket. */
  readonly #sums = new Uint32Array(2 * DIGEST_BUCKETS_MAX);
  #size = 0;

  add(hash: ItemHash): void {
    this.#change(hash, 1);
  }

  remove(hash: ItemHash): void {
    this.#change(hash, -1);
  }

  /** Returns `SessionHello.networkDigest`, or `undefined` for an empty set. */
  encode(): string | undefined {
    if (this.#size === 0) return undefined;
    let count = 1;
    while (count < DIGEST_BUCKETS_MAX && count * ITEMS_PER_BUCKET < this.#size) count *= 2;
    return Array.from(this.#fold(count), (sum) => sum.toString(16).padStart(8, "0")).join("");
  }

  /** Compares with an encoded digest. Returns `undefined` if that has an unknown form. */
  compare(encoded: string): StaleBuckets | undefined {
    const count = encoded.length / CHARS_PER_BUCKET;
    if (!Number.isInteger(count) || DIGEST_BUCKETS_MAX % count !== 0) return undefined;
    const indexes = new Set<number>();
    for (const [at, sum] of this.#fold(count).entries()) {
      if (Number.parseInt(encoded.slice(8 * at, 8 * at + 8), 16) !== sum) indexes.add(at >> 1);
    }
    return { count, indexes: [...indexes] };
  }

  #change([id, high, low]: ItemHash, sign: 1 | -1): void {
    const at = 2 * (id % DIGEST_BUCKETS_MAX);
    addAt(this.#sums, at, sign * high);
    addAt(this.#sums, at + 1, sign * low);
    this.#size += sign;
  }

  /** The sums for a smaller number of buckets. */
  #fold(count: number): Uint32Array {
    const folded = new Uint32Array(2 * count);
    for (const [at, sum] of this.#sums.entries()) addAt(folded, at % folded.length, sum);
    return folded;
  }
}

/** Adds modulo 2^32. */
function addAt(sums: Uint32Array, at: number, value: number): void {
  sums[at] = (sums[at] ?? 0) + value;
}

/**
 * Adds a hash of each scalar in `value` to the two halves of `sum`. `path` is a hash of the keys
 * that lead to the value, so that values cannot change places unnoticed.
 */
function addValue(sum: Sum, value: unknown, path: number): void {
  if (typeof value === "string") addText(sum, value, path);
  else if (typeof value !== "object" || value === null) addText(sum, String(value), ~path);
  else if (Array.isArray(value)) {
    addText(sum, "[]", ~path);
    for (let at = 0; at < value.length; at += 1) addValue(sum, value[at], mix(path + at + 1));
  } else {
    addText(sum, "{}", ~path);
    for (const key in value) {
      const field = (value as Readonly<Record<string, unknown>>)[key];
      if (field !== undefined) addValue(sum, field, hashText(key, path));
    }
  }
}

/** Runs FNV-1a with two different primes. */
function addText(sum: Sum, text: string, seed: number): void {
  let high = seed;
  let low = ~seed;
  for (let at = 0; at < text.length; at += 1) {
    const unit = text.charCodeAt(at);
    high = Math.imul(high ^ unit, FNV_PRIME);
    low = Math.imul(low ^ unit, SECOND_PRIME);
  }
  sum.high = (sum.high + mix(high)) | 0;
  sum.low = (sum.low + mix(low)) | 0;
}

/** FNV-1a over UTF-16 units. */
function hashText(text: string, seed: number): number {
  let hash = seed;
  for (let at = 0; at < text.length; at += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(at), FNV_PRIME);
  }
  return mix(hash);
}

/** Makes each bit of the result depend on all bits of the value. */
function mix(value: number): number {
  let mixed = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
}
