import {
  NETWORK_CHANGES_KEPT_MAX,
  NETWORK_CHANGES_KEPT_MIN,
  NETWORK_CHANGES_PER_ITEM,
} from "../limits.ts";
import type { Urgency } from "../urgency.ts";
import type { FeedItem } from "./feed-item.ts";

/** A session that follows a network. */
export interface NetworkFollower {
  networkChanged(urgency: Urgency): void;
}

/** A new, changed or removed item. */
export interface FeedChange {
  readonly key: string;
  /** Whether it is a member of which only the `MemberState` has changed. */
  readonly isOnlyState: boolean;
}

/**
 * The contents and recent changes of one network. Each change is stored once, and each follower
 * remembers its own position, so the cost of a change does not depend on the number of nodes.
 */
export class NetworkFeed {
  readonly networkId: string;
  readonly followers: Set<NetworkFollower> = new Set<NetworkFollower>();
  readonly #participants = new Map<string, FeedItem>();
  /** The number of ready members, by the id of their service. */
  readonly #readyCounts = new Map<string, number>();
  /** Oldest first. Old ones are dropped. */
  readonly #changes: FeedChange[] = [];
  #forgotten = 0;
  #capacity = 0;

  constructor(networkId: string) {
    this.networkId = networkId;
  }

  /** The position after the latest change. */
  get position(): number {
    return this.#forgotten + this.#changes.length;
  }

  /** The current contents, by `dependencyKey`. */
  get participants(): ReadonlyMap<string, FeedItem> {
    return this.#participants;
  }

  readyCountOf(serviceId: string): number {
    return this.#readyCounts.get(serviceId) ?? 0;
  }

  /** Sets an item without recording a change, as while the network is loaded. */
  set(key: string, participant: FeedItem | undefined): void {
    this.#count(this.#participants.get(key), -1);
    this.#count(participant, 1);
    if (participant === undefined) this.#participants.delete(key);
    else this.#participants.set(key, participant);
  }

  /** Records a change; `participant` is undefined if it left the network. */
  change(change: FeedChange, participant: FeedItem | undefined): void {
    this.set(change.key, participant);
    const wanted = NETWORK_CHANGES_KEPT_MIN + NETWORK_CHANGES_PER_ITEM * this.participants.size;
    this.#capacity = Math.min(Math.max(this.#capacity, wanted), NETWORK_CHANGES_KEPT_MAX);
    if (this.#changes.length >= this.#capacity) {
      const removed = this.#changes.splice(0, this.#capacity / 2);
      this.#forgotten += removed.length;
    }
    this.#changes.push(change);
  }

  /** The changes since `position`, in order. Undefined if some of them were dropped already. */
  changesSince(position: number): readonly FeedChange[] | undefined {
    if (position < this.#forgotten) return undefined;
    return this.#changes.slice(position - this.#forgotten);
  }

  #count(participant: FeedItem | undefined, step: 1 | -1): void {
    const item = participant?.item;
    if (item?.kind !== "member" || !item.ready) return;
    const count = this.readyCountOf(item.serviceId) + step;
    if (count === 0) this.#readyCounts.delete(item.serviceId);
    else this.#readyCounts.set(item.serviceId, count);
  }
}
