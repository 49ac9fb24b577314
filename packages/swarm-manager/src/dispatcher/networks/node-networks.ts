import type { MemberState, SessionHello } from "@waggle/swarm-state";
import { type NetworkItem, shortenMember, stateOfMember } from "@waggle/swarm-state/internal";
import { DEPENDENCIES_PER_MESSAGE_MAX } from "../limits.ts";
import type { NetworkContents } from "./network-contents.ts";
import type { NetworkDirectory } from "./network-directory.ts";
import type { NetworkFeed, NetworkFollower } from "./network-feed.ts";

/** The changes of a node's networks for one message. */
export interface NetworkChanges {
  readonly items: readonly NetworkItem[];
  readonly states: readonly MemberState[];
  readonly removed: readonly string[];
}

/**
 * Tracks the networks of one node, and what changed in them since the last message to its agent.
 */
export class NodeNetworks {
  readonly #directory: NetworkDirectory;
  readonly #follower: NetworkFollower;
  /** The node's networks, each with the position up to which its changes were read. */
  readonly #positions = new Map<NetworkFeed, number>();
  #networkIds: ReadonlySet<string> = new Set();
  /** What may differ from what the agent has, by the key of the item. */
  readonly #changed = new Map<string, "item" | "state">();
  /** Keys of networks that the node has left. */
  readonly #left = new Set<string>();
  #isComplete = false;

  constructor(directory: NetworkDirectory, follower: NetworkFollower) {
    this.#directory = directory;
    this.#follower = follower;
  }

  /** Whether `takeChanges` will return more, now or after `catchUp`. */
  get hasChanges(): boolean {
    if (this.#changed.size > 0) return true;
    for (const [feed, position] of this.#positions) if (position < feed.position) return true;
    return false;
  }

  get hasLeft(): boolean {
    return this.#left.size > 0;
  }

  /**
   * Loads one of these networks before `restart` needs it, since a large one takes long. Returns
   * false if all are loaded.
   */
  prepare(networkIds: ReadonlySet<string>): boolean {
    const known = new Set(Array.from(this.#positions.keys(), (feed) => feed.networkId));
    for (const networkId of networkIds) {
      if (known.has(networkId)) continue;
      this.#follow(networkId);
      return true;
    }
    return false;
  }

  /** Starts again with these networks, and returns their contents. */
  restart(networkIds: ReadonlySet<string>): NetworkContents {
    this.#changed.clear();
    this.#left.clear();
    this.#isComplete = true;
    this.#networkIds = networkIds;
    const before = [...this.#positions.keys()];
    this.#positions.clear();
    for (const networkId of networkIds) this.#follow(networkId);
    for (const feed of before) {
      if (!this.#positions.has(feed)) this.#directory.unfollow(feed, this.#follower);
    }
    return this.#directory.contentsOf(networkIds);
  }

  /** Changes the node's networks. Returns false if they are the same as before. */
  setNetworks(networkIds: ReadonlySet<string>): boolean {
    const before = this.#networkIds;
    const added = [...networkIds].filter((networkId) => !before.has(networkId));
    if (added.length === 0 && networkIds.size === before.size) return false;
    this.catchUp();
    for (const feed of [...this.#positions.keys()]) {
      if (networkIds.has(feed.networkId)) continue;
      for (const key of feed.participants.keys()) this.#changed.set(key, "item");
      this.#positions.delete(feed);
      this.#directory.unfollow(feed, this.#follower);
    }
    for (const networkId of added) {
      for (const key of this.#follow(networkId).participants.keys()) this.#changed.set(key, "item");
    }
    this.#networkIds = networkIds;
    return true;
  }

  /**
   * Reads the changes of all networks. Returns false if some were dropped already: the agent then
   * needs a complete set.
   */
  catchUp(): boolean {
    for (const [feed, position] of this.#positions) {
      if (position === feed.position) continue;
      const changes = feed.changesSince(position);
      if (changes === undefined) this.#isComplete = false;
      for (const { key, isOnlyState } of changes ?? []) {
        if (!isOnlyState) this.#changed.set(key, "item");
        else if (!this.#changed.has(key)) this.#changed.set(key, "state");
      }
      this.#positions.set(feed, feed.position);
    }
    return this.#isComplete;
  }

  /**
   * The changes for one message. Removals come first, because a new item may have the address of a
   * removed one. Networks that the node has left are returned by {@link takeLeft}.
   */
  takeChanges({
    readsMemberStates = false,
    readsShortMembers = false,
  }: Pick<SessionHello, "readsMemberStates" | "readsShortMembers">): NetworkChanges {
    const removed: string[] = [];
    const present = new Map<string, NetworkItem>();
    for (const key of this.#changed.keys()) {
      const item = this.#directory.find(key)?.within(this.#networkIds);
      if (item !== undefined) present.set(key, item);
      else if (key.startsWith("network/")) {
        this.#left.add(key);
        this.#changed.delete(key);
      } else if (removed.length < DEPENDENCIES_PER_MESSAGE_MAX) {
        removed.push(key);
        this.#changed.delete(key);
      }
    }
    const items: NetworkItem[] = [];
    const states: MemberState[] = [];
    for (const [key, item] of [...present].slice(
      0,
      DEPENDENCIES_PER_MESSAGE_MAX - removed.length,
    )) {
      const isOnlyState = item.kind === "member" && this.#changed.get(key) === "state";
      if (isOnlyState && readsMemberStates) states.push(stateOfMember(item));
      else items.push(readsShortMembers ? shortenMember(item, (id) => this.#sent(id)) : item);
      this.#changed.delete(key);
      this.#left.delete(key);
    }
    return { items, states, removed };
  }

  /**
   * Keys of the networks that the node has left. Send them after the changes of the tasks that used
   * them.
   */
  takeLeft(): readonly string[] {
    const left = [...this.#left];
    this.#left.clear();
    return left;
  }

  close(): void {
    for (const feed of this.#positions.keys()) this.#directory.unfollow(feed, this.#follower);
    this.#positions.clear();
  }

  /** The member with this id, if the agent has it as it is now. */
  #sent(id: string): NetworkItem | undefined {
    const key = `member/${id}`;
    if (this.#changed.get(key) === "item") return undefined;
    return this.#directory.find(key)?.within(this.#networkIds);
  }

  #follow(networkId: string): NetworkFeed {
    const feed = this.#directory.follow(networkId, this.#follower);
    this.#positions.set(feed, feed.position);
    return feed;
  }
}
