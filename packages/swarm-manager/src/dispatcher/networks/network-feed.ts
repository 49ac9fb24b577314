import {
  NETWORK_CHANGES_KEPT_MAX,
  NETWORK_CHANGES_KEPT_MIN,
  NETWORK_CHANGES_PER_ITEM,
} from "../limits.ts";
import type { FeedItem } from "./feed-item.ts";

/** A session that follows a network. */
export interface NetworkFollower {
  /** The network changed. `isUrgent`: an address no longer accepts connections. */
  networkChanged(isUrgent: boolean): void;
}

/**
 * The contents and recent changes of one network. Each change is stored once, and each follower
 * remembers its own position, so the cost of a change does not depend on the number of nodes.
 */
export class NetworkFeed {
  readonly networkId: string;
  readonly followers: Set<NetworkFollower> = new Set<NetworkFollower>();
  /** The current contents, by `dependencyKey`. */
  readonly participants: Map<string, FeedItem> = new Map<string, FeedItem>();
  /** Keys of changed items, oldest first. Old ones are dropped. */
  #changes: string[] = [];
  #forgotten = 0;
  #capacity = 0;

  constructor(networkId: string) {
    this.networkId = networkId;
  }

  /** The position after the latest change. */
  get position(): number {
    return this.#forgotten + this.#changes.length;
  }

  /** Records a change; `participant` is undefined if it left the network. */
  change(key: string, participant: FeedItem | undefined): void {
    if (participant === undefined) this.participants.delete(key);
    else this.participants.set(key, participant);
    const wanted = NETWORK_CHANGES_KEPT_MIN + NETWORK_CHANGES_PER_ITEM * this.participants.size;
    this.#capacity = Math.min(Math.max(this.#capacity, wanted), NETWORK_CHANGES_KEPT_MAX);
    if (this.#changes.length >= this.#capacity) {
      const removed = this.#changes.splice(0, this.#capacity / 2);
      this.#forgotten += removed.length;
    }
    this.#changes.push(key);
  }

  /**
   * Keys of the items that changed since `position`, in order. Undefined if some of them were
   * dropped already.
   */
  changesSince(position: number): readonly string[] | undefined {
    if (position < this.#forgotten) return undefined;
    return this.#changes.slice(position - this.#forgotten);
  }
}
