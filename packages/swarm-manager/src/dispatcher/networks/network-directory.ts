import type {
  Change,
  Dependency,
  Network,
  NetworkMember,
  ObjectKind,
  SwarmObject,
  View,
} from "@waggle/swarm-state";
import { dependencyKey, type NetworkItem } from "@waggle/swarm-state/internal";
import { deepEqual } from "../../internal/deep-equal.ts";
import { usesWireGuard } from "../../planner/network-needs.ts";
import { describeSite, hostsOfChange, routedHosts } from "../../rules/routes/sites.ts";
import { NETWORK_CONTENTS_KEPT_MAX } from "../limits.ts";
import { moreUrgent, type Urgency } from "../urgency.ts";
import { describeAttachments, describeObject, SITES } from "./describe.ts";
import { ImpairedTasks } from "./impaired-tasks.ts";
import { compareItems, urgencyOf } from "./item-change.ts";
import { NetworkContents } from "./network-contents.ts";
import { NetworkFeed, type NetworkFollower } from "./network-feed.ts";
import { FeedItem } from "./feed-item.ts";
import { servicesOfNewRevision } from "./siblings.ts";

const ITEM_KINDS: Readonly<Partial<Record<ObjectKind, Dependency["kind"]>>> = {
  task: "member",
  node: "member",
  service: "endpoint",
  network: "network",
};

/**
 * The contents of all networks of the connected nodes, computed once for all sessions. A network is
 * loaded when the first session follows it, and dropped with the last one.
 */
export class NetworkDirectory {
  readonly #view: () => View;
  readonly #feeds = new Map<string, NetworkFeed>();
  /** Everything in any of the feeds, by `dependencyKey`. */
  readonly #participants = new Map<string, FeedItem>();
  /** Keys of the attachments of each node that has some, by node id. */
  readonly #attachments = new Map<string, readonly string[]>();
  /** Feeds with changes for their followers, and how urgent these are. */
  readonly #changed = new Map<NetworkFeed, Urgency>();
  /** Cached results of `contentsOf`. */
  readonly #contents = new Map<string, NetworkContents>();
  readonly #impaired = new ImpairedTasks();

  constructor(view: () => View) {
    this.#view = view;
  }

  follow(networkId: string, follower: NetworkFollower): NetworkFeed {
    const feed = this.#feeds.get(networkId) ?? this.#load(networkId);
    feed.followers.add(follower);
    return feed;
  }

  unfollow(feed: NetworkFeed, follower: NetworkFollower): void {
    feed.followers.delete(follower);
    if (feed.followers.size > 0 || this.#feeds.get(feed.networkId) !== feed) return;
    this.#feeds.delete(feed.networkId);
    if (this.#feeds.size === 0) this.clear();
    this.#contents.clear();
    for (const [key, participant] of feed.participants) {
      if (!this.#isFollowed(participant)) this.#participants.delete(key);
    }
  }

  find(key: string): FeedItem | undefined {
    return this.#participants.get(key);
  }

  /** The current contents of these networks. All of them must be followed. */
  contentsOf(networkIds: ReadonlySet<string>): NetworkContents {
    const key = [...networkIds].sort().join();
    const known = this.#contents.get(key);
    if (known !== undefined) return known;
    const contents = new NetworkContents(this.#itemsIn(networkIds));
    if (this.#contents.size >= NETWORK_CONTENTS_KEPT_MAX) this.#contents.clear();
    this.#contents.set(key, contents);
    return contents;
  }

  /** Processes the changes of one log entry after the store has applied it. */
  apply(changes: readonly Change[]): void {
    if (this.#feeds.size === 0) return;
    for (const { object } of changes) {
      if (object.kind === "network") this.#refreshMembers(object);
      this.#refresh(object);
      // A node's tasks depend on it: their description has the node's address, and they are not
      // ready while it is down.
      if (object.kind === "node") {
        for (const task of this.#view().tasksOfNode(object.id)) this.#refresh(task);
        this.#refreshAttachments(object.id);
      } else if (object.kind === "network" && object.spec.ingress) {
        for (const node of this.#view().listBy("node", "mode", "relay")) this.#refresh(node);
      }
    }
    for (const change of changes) {
      for (const service of servicesOfNewRevision(this.#view(), change)) this.#refresh(service);
    }
    if (this.#feeds.has(SITES)) this.#refreshSites(changes);
    for (const task of this.#impaired.takeOutdated(this.#view())) this.#refresh(task);
    for (const [feed, urgency] of this.#changed) {
      for (const follower of feed.followers) follower.networkChanged(urgency);
    }
    this.#changed.clear();
  }

  /**
   * Drops everything, as after a snapshot restore. Sessions have to follow their networks again.
   */
  clear(): void {
    this.#feeds.clear();
    this.#attachments.clear();
    this.#participants.clear();
    this.#impaired.clear();
    this.#contents.clear();
  }

  #itemsIn(networkIds: ReadonlySet<string>): NetworkItem[] {
    const items: NetworkItem[] = [];
    for (const networkId of networkIds) {
      for (const participant of this.#feeds.get(networkId)?.participants.values() ?? []) {
        // Add an item that is in several of the networks only once.
        if (participant.networkIds.find((id) => networkIds.has(id)) !== networkId) continue;
        const item = participant.within(networkIds);
        if (item !== undefined) items.push(item);
      }
    }
    return items;
  }

  #load(networkId: string): NetworkFeed {
    const view = this.#view();
    const feed = new NetworkFeed(networkId);
    this.#feeds.set(networkId, feed);
    if (networkId === SITES) return this.#loadSites(feed);
    const add = (object: SwarmObject | undefined): void => {
      const key = object && keyOf(object);
      if (object === undefined || key === undefined) return;
      let participant = this.#participants.get(key);
      if (participant === undefined) {
        const item = this.#describe(object);
        if (item === undefined) return;
        participant = new FeedItem(item);
        if (this.#isFollowed(participant)) this.#participants.set(key, participant);
      }
      if (participant.networkIds.includes(networkId)) feed.set(key, participant);
    };
    const network = view.get("network", networkId);
    add(network);
    if (network?.spec.ingress === true) {
      for (const node of view.listBy("node", "mode", "relay")) add(node);
    }
    for (const kind of ["service", "node", "task"] as const) {
      for (const object of view.listBy(kind, "network", networkId)) add(object);
    }
    for (const node of view.listBy("node", "network", networkId)) {
      for (const item of this.#noteAttachments(node.id)) {
        if (item.addresses[0]?.networkId === networkId) this.#addTo(feed, item);
      }
    }
    return feed;
  }

  #loadSites(feed: NetworkFeed): NetworkFeed {
    for (const host of routedHosts(this.#view())) {
      const site = describeSite(this.#view(), host);
      if (site !== undefined) this.#addTo(feed, site);
    }
    return feed;
  }

  /** Loads an item that is in only one network. */
  #addTo(feed: NetworkFeed, item: NetworkItem): void {
    const participant = new FeedItem(item);
    this.#participants.set(dependencyKey(item), participant);
    feed.set(dependencyKey(item), participant);
  }

  #refreshSites(changes: readonly Change[]): void {
    const view = this.#view();
    for (const id of new Set(changes.flatMap((change) => [...hostsOfChange(view, change)]))) {
      this.#replace(dependencyKey({ kind: "site", id }), describeSite(view, id));
    }
  }

  /** Returns the current attachments of a node, and remembers their keys. */
  #noteAttachments(nodeId: string): readonly NetworkMember[] {
    const items = describeAttachments(this.#view(), this.#view().get("node", nodeId));
    if (items.length === 0) this.#attachments.delete(nodeId);
    else this.#attachments.set(nodeId, items.map(dependencyKey));
    return items;
  }

  #refreshAttachments(nodeId: string): void {
    const before = this.#attachments.get(nodeId) ?? [];
    const now = new Map(this.#noteAttachments(nodeId).map((item) => [dependencyKey(item), item]));
    for (const key of new Set([...before, ...now.keys()])) this.#replace(key, now.get(key));
  }

  /** The members of a network get the keys of their nodes when it becomes encrypted. */
  #refreshMembers(network: Network): void {
    const { id } = network;
    if (!usesWireGuard(network) || !this.#feeds.has(id)) return;
    for (const task of this.#view().listBy("task", "network", id)) this.#refresh(task);
    for (const node of this.#view().listBy("node", "network", id)) {
      this.#refresh(node);
      this.#refreshAttachments(node.id);
    }
  }

  #refresh(object: SwarmObject): void {
    const key = keyOf(object);
    if (key !== undefined) this.#replace(key, this.#describe(object));
  }

  /** Describes the current version of the object. */
  #describe(object: SwarmObject): NetworkItem | undefined {
    const view = this.#view();
    return object.kind === "task"
      ? this.#impaired.describe(view, object)
      : describeObject(view, view.get(object.kind, object.id));
  }

  #replace(key: string, item: NetworkItem | undefined): void {
    const before = this.#participants.get(key);
    if (deepEqual(before?.item, item)) return;
    const described = item && new FeedItem(item);
    const after = described && this.#isFollowed(described) ? described : undefined;
    if (after !== undefined) this.#participants.set(key, after);
    else this.#participants.delete(key);
    this.#contents.clear();

    const change = compareItems(before?.item, after?.item);
    const recorded = { key, isOnlyState: change.isOnlyState };
    for (const networkId of new Set([
      ...(before?.networkIds ?? []),
      ...(after?.networkIds ?? []),
    ])) {
      const feed = this.#feeds.get(networkId);
      if (feed === undefined) continue;
      // A node that joins another network looks the same in this one.
      if (!change.isOnlyState && looksSameIn(networkId, before, after)) {
        feed.set(key, after);
        continue;
      }
      this.#changed.set(
        feed,
        moreUrgent(urgencyOf(change, feed), this.#changed.get(feed) ?? "never"),
      );
      feed.change(recorded, after?.networkIds.includes(networkId) === true ? after : undefined);
    }
  }

  #isFollowed({ networkIds }: FeedItem): boolean {
    return networkIds.some((networkId) => this.#feeds.has(networkId));
  }
}

/** The `dependencyKey` of an object's item. Undefined for kinds that are never in a network. */
function keyOf({ kind, id }: SwarmObject): string | undefined {
  const itemKind = ITEM_KINDS[kind];
  return itemKind && dependencyKey({ kind: itemKind, id });
}

function looksSameIn(networkId: string, a: FeedItem | undefined, b: FeedItem | undefined): boolean {
  const only = new Set([networkId]);
  return deepEqual(a?.within(only), b?.within(only));
}
