import { addressKey } from "@waggle/swarm-state/internal";
import type { Network, NetworkAddress, Node, View } from "@waggle/swarm-state";
import { chooseAddress, isAddressTaken } from "../addressing/choose-address.ts";
import { isRecent, RecentAddresses } from "./recent-addresses.ts";
import { isInNetwork } from "./task-networks.ts";

/** Chooses free addresses for one plan. Never returns the same address twice. */
export class AddressAllocator {
  /** The state that the plan is based on. */
  readonly view: View;
  readonly #nowMs: number;
  readonly #recent: RecentAddresses;
  /** Keys of the addresses that this plan assigns. */
  readonly #given = new Set<string>();
  /** Ids of networks without a free address. */
  readonly #full = new Set<string>();
  /** Ids of networks with an address for a task, but not for a task and its node. */
  readonly #fullForNodes = new Set<string>();
  /** Nodes that get new addresses in this plan. */
  readonly #joined = new Map<string, Node>();

  constructor(view: View, nowMs: number, recent: RecentAddresses = new RecentAddresses()) {
    this.view = view;
    this.#nowMs = nowMs;
    this.#recent = recent;
  }

  /** Whether all networks may have a free address for another task on the node. */
  hasFreeAddresses(node: Node, networkIds: readonly string[]): boolean {
    return networkIds.every(
      (id) => !this.#full.has(id) && (!this.#fullForNodes.has(id) || this.#isIn(node, id)),
    );
  }

  /**
   * Assigns addresses to a task, and to its node in networks where the node has none (see
   * {@link joinedNodes}). Returns undefined if a network does not have enough;
   * {@link hasFreeAddresses} then returns false for it.
   */
  take(taskId: string, node: Node, networkIds: readonly string[]): NetworkAddress[] | undefined {
    const ofTask: NetworkAddress[] = [];
    const ofNode: NetworkAddress[] = [];
    for (const id of networkIds) {
      const isNew = !this.#isIn(node, id);
      const own = isNew ? this.takeOne(id, node.id) : undefined;
      const address = this.takeOne(id, taskId);
      if (own !== undefined) ofNode.push(own);
      if (address !== undefined) ofTask.push(address);
      if (address !== undefined && isNew === (own !== undefined)) continue;
      for (const given of [...ofTask, ...ofNode]) this.#given.delete(addressKey(given));
      // If the node got the last free address, that is still free for a task on a node that is in
      // the network already.
      if (own !== undefined) this.#full.delete(id);
      this.#fullForNodes.add(id);
      return undefined;
    }
    if (ofNode.length > 0) {
      const { addresses = [] } = this.#joined.get(node.id) ?? node;
      this.#joined.set(node.id, { ...node, addresses: [...addresses, ...ofNode] });
    }
    return ofTask;
  }

  /** The nodes that this plan connects to new networks, with all of their addresses. */
  joinedNodes(): Iterable<Node> {
    return this.#joined.values();
  }

  /** Assigns a free address in the network. Returns undefined if there is none. */
  takeOne(networkId: string, holderId: string): NetworkAddress | undefined {
    if (this.#full.has(networkId)) return undefined;
    const network = this.view.get("network", networkId);
    const address = network && this.#choose(network, holderId);
    if (address === undefined) {
      this.#full.add(networkId);
      return undefined;
    }
    const given = { networkId, address };
    this.#given.add(addressKey(given));
    return given;
  }

  /** Keeps an address that was chosen elsewhere from being assigned. */
  reserve(address: NetworkAddress): void {
    this.#given.add(addressKey(address));
  }

  /** The reason why no task fits: names the networks without enough free addresses. */
  explain(networkIds: readonly string[]): string {
    const names = networkIds
      .filter((id) => this.#full.has(id) || this.#fullForNodes.has(id))
      .map((id) => {
        const network = this.view.get("network", id);
        return network === undefined
          ? `${id} (removed)`
          : `${network.spec.name} (${network.subnet})`;
      });
    return `no free address in network ${names.join(", ")}`;
  }

  #isIn(node: Node, networkId: string): boolean {
    return isInNetwork(this.#joined.get(node.id) ?? node, networkId);
  }

  #choose(network: Network, holderId: string): string | undefined {
    const keyOf = (address: string): string => addressKey({ networkId: network.id, address });
    return chooseAddress(network, {
      holderId,
      isTaken: (address) => this.#isTaken(keyOf(address)),
      isRecent: (address) => this.#wasTaken(keyOf(address)),
    });
  }

  #isTaken(key: string): boolean {
    return this.#given.has(key) || isAddressTaken(this.view, key);
  }

  #wasTaken(key: string): boolean {
    if (this.#recent.has(key, this.#nowMs)) return true;
    for (const { status } of this.view.listBy("task", "address", key)) {
      if (isRecent(status.appliedAtMs, this.#nowMs)) return true;
    }
    return false;
  }
}
