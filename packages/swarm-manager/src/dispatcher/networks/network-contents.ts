import type { AssignmentsComplete, SessionHello, StaleBuckets } from "@waggle/swarm-state";
import {
  hashItem,
  inBuckets,
  type ItemHash,
  NetworkDigest,
  type NetworkItem,
  shortenMember,
} from "@waggle/swarm-state/internal";
import { chunksOf } from "../../internal/chunks.ts";
import { DEPENDENCIES_PER_MESSAGE_MAX } from "../limits.ts";

/** Items are frozen, and outlive the contents that they are part of. */
const hashes = new WeakMap<NetworkItem, ItemHash>();

/** The first messages of a complete set, and what its last message must say about them. */
export interface NetworkMessages {
  readonly messages: readonly AssignmentsComplete[];
  readonly staleBuckets?: StaleBuckets;
}

/** All items of some networks at one moment, shared by the nodes that are in exactly these. */
export class NetworkContents {
  readonly #items: readonly NetworkItem[];
  #shortItems: readonly NetworkItem[] | undefined;
  /** The messages with all of `#items` or `#shortItems`. */
  readonly #messages = new Map<readonly NetworkItem[], readonly AssignmentsComplete[]>();
  #digest: NetworkDigest | undefined;

  constructor(items: readonly NetworkItem[]) {
    this.#items = items;
  }

  /**
   * What an agent with this digest lacks. Agents that need everything get the same message objects,
   * which are encoded once.
   */
  missingFrom(
    digest: string | undefined,
    { readsShortMembers = false }: Pick<SessionHello, "readsShortMembers">,
  ): NetworkMessages {
    const items = readsShortMembers ? (this.#shortItems ??= shorten(this.#items)) : this.#items;
    const staleBuckets = digest === undefined ? undefined : this.#ownDigest().compare(digest);
    if (staleBuckets === undefined || staleBuckets.indexes.length === staleBuckets.count) {
      return { messages: this.#messages.getOrInsertComputed(items, messagesOf) };
    }
    const isStale = inBuckets(staleBuckets);
    return { messages: messagesOf(items.filter(({ id }) => isStale(id))), staleBuckets };
  }

  #ownDigest(): NetworkDigest {
    if (this.#digest !== undefined) return this.#digest;
    this.#digest = new NetworkDigest();
    for (const item of this.#items) {
      this.#digest.add(hashes.getOrInsertComputed(item, () => hashItem(item)));
    }
    return this.#digest;
  }
}

/** The nodes come first, because the agent expands the other members from them. */
function shorten(items: readonly NetworkItem[]): NetworkItem[] {
  const nodes = new Map<string, NetworkItem>();
  const others: NetworkItem[] = [];
  for (const item of items) {
    if (item.kind === "member" && item.id === item.nodeId) nodes.set(item.id, item);
    else others.push(item);
  }
  return [...nodes.values(), ...others.map((item) => shortenMember(item, (id) => nodes.get(id)))];
}

function messagesOf(items: readonly NetworkItem[]): AssignmentsComplete[] {
  return Array.from(chunksOf(items, DEPENDENCIES_PER_MESSAGE_MAX), (dependencies) =>
    Object.freeze({ type: "assignments", mode: "complete", tasks: [], dependencies, more: true }),
  );
}
