import { FAILED_TARGET_PAUSE_MS, HOLD_MS_MAX } from "../limits.ts";
import type { Listener, Peer, Target } from "../types.ts";

interface Entry {
  target: Target;
  /** Position in the pool's `entries`. */
  position: number;
  failedAtMs: number;
}

interface Pool {
  readonly entries: Entry[];
  /** The round-robin position of the next target. */
  next: number;
}

type PoolName = Pick<Listener, "protocol" | "pool">;

/** The ready targets of all pools. Chooses among them round-robin. */
export class Pools {
  readonly #peers: ReadonlyMap<string, Peer>;
  readonly #pools = new Map<string, Pool>();
  readonly #entries = new Map<string, Entry>();
  /** When pools lost their last target or began to expect one, the earliest first. */
  readonly #emptiedAtMs = new Map<string, number>();

  constructor(peers: ReadonlyMap<string, Peer>) {
    this.#peers = peers;
  }

  /** Adds, updates or removes a target. `target` is `undefined` if it was removed. */
  update(id: string, target: Target | undefined): void {
    const entry = this.#entries.get(id);
    if (entry !== undefined && target?.ready === true && keyOf(entry.target) === keyOf(target)) {
      entry.target = target;
      return;
    }
    if (entry !== undefined) this.#remove(entry);
    if (target?.ready === true) this.#add(target);
  }

  sizeOf(name: PoolName): number {
    return this.#pools.get(keyOf(name))?.entries.length ?? 0;
  }

  /** Time since the pool lost its last target. `Infinity` if it has targets, or never had one. */
  emptyForMs(name: PoolName): number {
    return performance.now() - (this.#emptiedAtMs.get(keyOf(name)) ?? -Infinity);
  }

  /** Treats an empty pool as if it had just lost its last target. */
  expectTarget(name: PoolName): void {
    if (this.sizeOf(name) === 0) this.#noteEmpty(keyOf(name));
  }

  /** Whether the target gets new connections of this pool. */
  has(name: PoolName, targetId: string): boolean {
    const target = this.#entries.get(targetId)?.target;
    return target?.pool === name.pool && this.#isReachable(target);
  }

  /**
   * Whether the pool has a reachable target that is not in `tried`, compared by object identity.
   */
  hasTarget(name: PoolName, tried: readonly Target[]): boolean {
    return (this.#pools.get(keyOf(name))?.entries ?? []).some(
      ({ target }) => !tried.includes(target) && this.#isReachable(target),
    );
  }

  /**
   * The next target that is not in `tried`. One that has just failed is chosen only if there is no
   * other.
   */
  choose(name: PoolName, tried: readonly string[], nowMs: number): Target | undefined {
    const pool = this.#pools.get(keyOf(name));
    if (pool === undefined) return undefined;
    const { entries, next } = pool;
    let chosen: Entry | undefined;
    for (let step = 0; step < entries.length; step++) {
      const entry = entries[(next + step) % entries.length];
      if (!entry || tried.includes(entry.target.id) || !this.#isReachable(entry.target)) continue;
      const hasFailed = nowMs - entry.failedAtMs < FAILED_TARGET_PAUSE_MS;
      if (!hasFailed || chosen === undefined) chosen = entry;
      if (!hasFailed) break;
    }
    if (chosen !== undefined) pool.next = chosen.position + 1;
    return chosen?.target;
  }

  /** The targets that get new connections of this pool, except those in `tried`. */
  candidates(name: PoolName, tried: readonly string[]): Target[] {
    return (this.#pools.get(keyOf(name))?.entries ?? [])
      .map(({ target }) => target)
      .filter((target) => !tried.includes(target.id) && this.#isReachable(target));
  }

  markFailed(targetId: string, nowMs: number): void {
    const entry = this.#entries.get(targetId);
    if (entry !== undefined) entry.failedAtMs = nowMs;
  }

  #isReachable({ peer: peerId }: Target): boolean {
    if (peerId === undefined) return true;
    const peer = this.#peers.get(peerId);
    return peer?.address !== undefined && peer.lost !== true;
  }

  #add(target: Target): void {
    const pool = this.#pools.getOrInsertComputed(keyOf(target), () => ({ entries: [], next: 0 }));
    this.#emptiedAtMs.delete(keyOf(target));
    const entry = { target, position: pool.entries.length, failedAtMs: -Infinity };
    pool.entries.push(entry);
    this.#entries.set(target.id, entry);
  }

  /** Removes an entry in constant time, by moving the pool's last entry into its position. */
  #remove({ target, position }: Entry): void {
    this.#entries.delete(target.id);
    const entries = this.#pools.get(keyOf(target))?.entries ?? [];
    const last = entries.pop();
    if (last !== undefined && position < entries.length) {
      last.position = position;
      entries[position] = last;
    }
    if (entries.length === 0) this.#noteEmpty(keyOf(target));
  }

  #noteEmpty(key: string): void {
    const nowMs = performance.now();
    this.#pools.delete(key);
    this.#emptiedAtMs.delete(key);
    this.#emptiedAtMs.set(key, nowMs);
    for (const [earlier, atMs] of this.#emptiedAtMs) {
      if (nowMs - atMs < HOLD_MS_MAX) break;
      this.#emptiedAtMs.delete(earlier);
    }
  }
}

function keyOf({ protocol, pool }: PoolName): string {
  return protocol + pool;
}
