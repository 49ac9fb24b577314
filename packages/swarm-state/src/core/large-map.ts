import { hashPlain } from "./hash-plain.ts";

/** Entries of the first map. Rehashing this many takes a few milliseconds. */
const FIRST_SIZE_MAX = 65_536;

/** Fewer, larger shards would fill so evenly that many of them double in the same transaction. */
const SHARDS = 1_024;

/**
 * A map that stays responsive with millions of entries. A `Map` rehashes all its entries at once
 * when it grows or shrinks, so this one spreads those beyond a limit over many small maps.
 */
export class LargeMap<V extends object | string | number> {
  readonly #first = new Map<string, V>();
  /** Exists only while it has entries, so that a small map computes no hashes. */
  #shards: (Map<string, V> | undefined)[] | undefined;
  #sizeOfShards = 0;

  get(key: string): V | undefined {
    return this.#first.get(key) ?? this.#shards?.[shardOf(key)]?.get(key);
  }

  set(key: string, value: V): void {
    const isSmall = this.#shards === undefined && this.#first.size < FIRST_SIZE_MAX;
    if (isSmall || this.#first.has(key)) {
      this.#first.set(key, value);
      return;
    }
    this.#shards ??= new Array<undefined>(SHARDS);
    const shard = (this.#shards[shardOf(key)] ??= new Map<string, V>());
    const sizeBefore = shard.size;
    shard.set(key, value);
    this.#sizeOfShards += shard.size - sizeBefore;
  }

  delete(key: string): void {
    if (this.#first.delete(key) || this.#shards?.[shardOf(key)]?.delete(key) !== true) return;
    this.#sizeOfShards -= 1;
    if (this.#sizeOfShards === 0) this.#shards = undefined;
  }
}

function shardOf(key: string): number {
  return hashPlain(key) & (SHARDS - 1);
}
