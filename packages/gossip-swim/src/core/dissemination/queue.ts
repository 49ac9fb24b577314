import { partOverheadBytes } from "../../codec/packet/pack-parts.ts";
import type { SwimConfig } from "../../config.ts";
import { packetPartsMax } from "../../limits.ts";

interface Broadcast {
  readonly key: string;
  readonly part: Uint8Array;
  sent: number;
}

/** Returns how many times each node transmits a message. */
export function retransmitLimit(
  members: number,
  config: Pick<SwimConfig, "retransmitMultiplier" | "retransmitMargin">,
): number {
  const usual = config.retransmitMultiplier * Math.ceil(Math.log10(members + 1));
  return Math.min(usual, Math.ceil(Math.log(members) + config.retransmitMargin));
}

/** Maximum number of messages to skip because they do not fit. Keeps filling a packet cheap. */
const SKIPPED_MAX = 16;

/** Minimum message size. Filling a packet stops when fewer bytes are free. */
const PART_BYTES_MIN = 8;

/**
 * Messages that wait for gossip, at most one per key: a newer one replaces the older. Those that
 * were sent least often go first; among equals, the oldest.
 */
export class BroadcastQueue {
  /**
   * One map per priority: first the messages under `firstKey`, then the others by how often they
   * were sent. Maps keep the insertion order.
   */
  readonly #tiers: Map<string, Broadcast>[] = [];
  readonly #byKey = new Map<string, Broadcast>();
  readonly #lowPriority = new Set<string>();
  readonly #firstKey: string | undefined;
  /**
   * Called with the key when a message was sent for the last time. Not called when it is replaced.
   */
  onFinished: (key: string) => void = () => undefined;

  /**
   * The message under `firstKey` always goes first, however often it was sent. It is this node's
   * own announcement, which may refute a suspicion.
   */
  constructor(firstKey?: string) {
    this.#firstKey = firstKey;
  }

  get size(): number {
    return this.#byKey.size;
  }

  /** Number of low-priority messages, which need not spread quickly. */
  get lowPrioritySize(): number {
    return this.#lowPriority.size;
  }

  has(key: string): boolean {
    return this.#byKey.has(key);
  }

  put(key: string, part: Uint8Array, isLowPriority = false): void {
    this.remove(key);
    if (isLowPriority) this.#lowPriority.add(key);
    const broadcast = { key, part, sent: 0 };
    this.#byKey.set(key, broadcast);
    this.#tierOf(broadcast).set(key, broadcast);
  }

  /** Returns the removed message. */
  remove(key: string): Uint8Array | undefined {
    const broadcast = this.#byKey.get(key);
    if (broadcast === undefined) return undefined;
    this.#tierOf(broadcast).delete(key);
    this.#byKey.delete(key);
    this.#lowPriority.delete(key);
    return broadcast.part;
  }

  /** Drops the message that was sent most often; among equals, the oldest. */
  dropOne(): void {
    for (let at = this.#tiers.length - 1; at >= 0; at -= 1) {
      const [key] = this.#tiers[at]?.keys() ?? [];
      if (key === undefined) continue;
      this.remove(key);
      return;
    }
  }

  /**
   * Adds messages to a packet with `freeBytes` free, and returns the remaining free bytes. Each
   * counts as sent once; at `limit` it leaves the queue. Without a limit, nothing is counted.
   */
  take(parts: Uint8Array[], freeBytes: number, limit: number | undefined): number {
    let leftBytes = freeBytes;
    let skipped = 0;
    const taken: Broadcast[] = [];
    for (const tier of this.#tiers) {
      if (tier.size === 0) continue;
      for (const broadcast of tier.values()) {
        if (leftBytes < PART_BYTES_MIN || skipped > SKIPPED_MAX || parts.length >= packetPartsMax) {
          break;
        }
        const bytes = broadcast.part.length + partOverheadBytes;
        if (bytes > leftBytes) {
          skipped += 1;
          continue;
        }
        leftBytes -= bytes;
        parts.push(broadcast.part);
        taken.push(broadcast);
      }
    }
    if (limit !== undefined) for (const broadcast of taken) this.#advance(broadcast, limit);
    return leftBytes;
  }

  #advance(broadcast: Broadcast, limit: number): void {
    const { key } = broadcast;
    if (broadcast.sent + 1 >= limit) {
      this.remove(key);
      this.onFinished(key);
      return;
    }
    this.#tierOf(broadcast).delete(key);
    broadcast.sent += 1;
    this.#tierOf(broadcast).set(key, broadcast);
  }

  #tierOf({ key, sent }: Broadcast): Map<string, Broadcast> {
    const at = key === this.#firstKey ? 0 : sent + 1;
    let tier = this.#tiers[at];
    while (tier === undefined) {
      this.#tiers.push(new Map());
      tier = this.#tiers[at];
    }
    return tier;
  }
}
