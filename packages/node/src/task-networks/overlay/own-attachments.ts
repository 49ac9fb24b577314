import { isDeepStrictEqual } from "node:util";
import type { NetworkUpdate } from "@waggle/swarm-agent";
import type { NetworkAddress, NetworkMember } from "@waggle/swarm-state";

type Items = NetworkUpdate["changed"];

/** Adds to the attachments of this node what only its Docker Engine knows: their DNS servers. */
export class OwnAttachments {
  readonly #nodeId: string;
  readonly #members = new Map<string, NetworkMember>();

  constructor(nodeId: string) {
    this.#nodeId = nodeId;
  }

  /** Returns the changed items, with the known servers. */
  apply(changed: Items, removedIds: readonly string[]): Items {
    for (const id of removedIds) this.#members.delete(id);
    return changed.map((item) => {
      if (item.kind !== "member" || item.nodeId !== this.#nodeId) return item;
      if (item.containerId === undefined) return item;
      const member = { ...item, resolvers: this.#members.get(item.id)?.resolvers };
      this.#members.set(item.id, member);
      return member;
    });
  }

  replaceAll(items: Items): Items {
    const kept = new Set(items.map(({ id }) => id));
    return this.apply(
      items,
      [...this.#members.keys()].filter((id) => !kept.has(id)),
    );
  }

  /** Returns the attachment if it has changed. */
  setResolvers(at: NetworkAddress, servers: readonly string[]): NetworkMember | undefined {
    const before = [...this.#members.values()].find(
      ({ addresses: [own] }) => own?.networkId === at.networkId && own.address === at.address,
    );
    const resolvers = servers.length === 0 ? undefined : servers;
    if (before === undefined || isDeepStrictEqual(before.resolvers, resolvers)) return undefined;
    const member = { ...before, resolvers };
    this.#members.set(member.id, member);
    return member;
  }
}
