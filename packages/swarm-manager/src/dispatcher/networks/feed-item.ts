import type { NetworkItem } from "@waggle/swarm-state/internal";
import { networksOf, reduceTo } from "./describe.ts";

/**
 * An item of one or more networks. A node gets only what concerns its own networks. Nodes that need
 * the same part get the same object where possible, so that it is encoded once.
 */
export class FeedItem {
  readonly item: NetworkItem;
  readonly networkIds: readonly string[];
  /** Cache: the part of the item for each single network. */
  #inOneNetwork: Map<string, NetworkItem> | undefined;

  constructor(item: NetworkItem) {
    this.item = item;
    this.networkIds = networksOf(item);
  }

  /** The part of the item for a node in these networks. Undefined if they have none in common. */
  within(networkIds: ReadonlySet<string>): NetworkItem | undefined {
    let common = 0;
    let last = "";
    for (const networkId of this.networkIds) {
      if (!networkIds.has(networkId)) continue;
      common += 1;
      last = networkId;
    }
    if (common === 0) return undefined;
    if (common === this.networkIds.length) return this.item;
    // Not cached, since there can be as many combinations as nodes.
    if (common > 1) return reduceTo(this.item, networkIds);
    this.#inOneNetwork ??= new Map();
    return this.#inOneNetwork.getOrInsertComputed(last, () => reduceTo(this.item, networkIds));
  }
}
