import type { NetworkUpdate } from "@waggle/swarm-agent";
import type { NetworkMember } from "@waggle/swarm-state";
import { Multimap } from "../base/multimap.ts";

const MEMBER_KEY_PREFIX = "member/";

/** A member that was added (no `before`), changed, or removed (no `after`). */
export interface MemberChange {
  readonly id: string;
  readonly before: NetworkMember | undefined;
  readonly after: NetworkMember | undefined;
}

/** An update that the member index has already applied. */
export interface IndexedUpdate extends NetworkUpdate {
  /** In the order in which they were applied. A complete update starts from an empty index. */
  readonly memberChanges: readonly MemberChange[];
}

/** The read-only side of a {@link MemberIndex}. */
export type Members = Omit<MemberIndex, "apply">;

/** The ids of the members that an update removes by key. */
export function removedMemberIds({ removed }: Pick<NetworkUpdate, "removed">): string[] {
  return removed
    .filter((key) => key.startsWith(MEMBER_KEY_PREFIX))
    .map((key) => key.slice(MEMBER_KEY_PREFIX.length));
}

/**
 * The members of this node's networks. A large swarm has thousands, so readiness and the relay
 * share this index, and keep no copies.
 */
export class MemberIndex {
  readonly #byId = new Map<string, NetworkMember>();
  #byNode = new Multimap<NetworkMember>();

  get(id: string): NetworkMember | undefined {
    return this.#byId.get(id);
  }

  has(id: string): boolean {
    return this.#byId.has(id);
  }

  /** The tasks and attachments on a node, and the member for the node itself. */
  ofNode(nodeId: string): Iterable<NetworkMember> {
    return this.#byNode.get(nodeId);
  }

  hasNode(nodeId: string): boolean {
    return this.#byNode.has(nodeId);
  }

  nodeIds(): Iterable<string> {
    return this.#byNode.keys();
  }

  apply(update: NetworkUpdate): IndexedUpdate {
    const { complete, changed, sites, removed } = update;
    if (complete) {
      this.#byId.clear();
      this.#byNode = new Multimap();
    }
    const memberChanges: MemberChange[] = [];
    for (const id of removedMemberIds(update)) {
      if (this.has(id)) memberChanges.push(this.#set(id, undefined));
    }
    for (const item of changed) {
      if (item.kind === "member") memberChanges.push(this.#set(item.id, item));
    }
    return { complete, changed, sites, removed, memberChanges };
  }

  #set(id: string, after: NetworkMember | undefined): MemberChange {
    const before = this.#byId.get(id);
    if (before !== undefined) this.#byNode.set(before.nodeId, before, false);
    if (after === undefined) this.#byId.delete(id);
    else {
      this.#byId.set(id, after);
      this.#byNode.set(after.nodeId, after, true);
    }
    return { id, before, after };
  }
}
