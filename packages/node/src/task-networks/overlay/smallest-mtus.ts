import type { NetworkUpdate } from "@waggle/swarm-agent";
import type { NetworkMember } from "@waggle/swarm-state";

/**
 * Tracks the smallest MTU of the nodes in each network. A change costs the same however many nodes
 * there are.
 */
export class SmallestMtus {
  readonly #nodes = new Map<string, NetworkMember>();
  /** For each network, how many nodes have each MTU. */
  readonly #counts = new Map<string, Map<number, number>>();

  /** `undefined` if no node of the network reports an MTU. */
  of(networkId: string): number | undefined {
    const counts = this.#counts.get(networkId);
    return counts && Math.min(...counts.keys());
  }

  /** Returns the ids of the networks whose smallest MTU has changed. */
  apply(changed: NetworkUpdate["changed"], removedMemberIds: readonly string[]): readonly string[] {
    return [
      ...removedMemberIds.flatMap((id) => this.#set(id, undefined)),
      ...changed.flatMap((item) => (item.kind === "member" ? this.#set(item.id, item) : [])),
    ];
  }

  #set(id: string, member: NetworkMember | undefined): readonly string[] {
    const before = this.#nodes.get(id);
    const after = member?.overlayMtu === undefined ? undefined : member;
    if (before === after) return [];
    const addresses = [...(before?.addresses ?? []), ...(after?.addresses ?? [])];
    const smallest = new Map(addresses.map(({ networkId }) => [networkId, this.of(networkId)]));
    if (before !== undefined) this.#count(before, -1);
    if (after === undefined) this.#nodes.delete(id);
    else {
      this.#nodes.set(id, after);
      this.#count(after, 1);
    }
    return [...smallest].flatMap(([networkId, mtu]) =>
      this.of(networkId) === mtu ? [] : [networkId],
    );
  }

  clear(): void {
    this.#nodes.clear();
    this.#counts.clear();
  }

  #count({ addresses, overlayMtu: mtu = 0 }: NetworkMember, step: 1 | -1): void {
    for (const { networkId } of addresses) {
      const counts = this.#counts.get(networkId) ?? new Map<number, number>();
      const count = (counts.get(mtu) ?? 0) + step;
      if (count > 0) counts.set(mtu, count);
      else counts.delete(mtu);
      if (counts.size > 0) this.#counts.set(networkId, counts);
      else this.#counts.delete(networkId);
    }
  }
}
