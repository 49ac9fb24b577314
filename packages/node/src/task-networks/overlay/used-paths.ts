import type { NetworkUpdate } from "@waggle/swarm-agent";
import type { Network, NetworkMember } from "@waggle/swarm-state";
import { Multimap } from "../../base/multimap.ts";

/** The path from this node to another one, in one overlay network. */
export interface OverlayPath {
  readonly nodeId: string;
  /** The other node's address outside of the overlay networks. */
  readonly host: string;
  readonly networkId: string;
  readonly networkName: string;
  readonly isEncrypted: boolean;
  /** The other node's address in the network. */
  readonly address: string;
  readonly ownAddress: string;
}

/** An index of the overlay paths that the traffic of this node can take. */
export class UsedPaths {
  readonly #ownNodeId: string;
  readonly #networks = new Map<string, Network>();
  readonly #nodes = new Map<string, NetworkMember>();
  /** Tasks and attached containers. */
  readonly #workloads = new Map<string, NetworkMember>();
  /** Their ids, by `NODE/NETWORK`. */
  readonly #workloadsAt = new Multimap<string>();

  constructor(ownNodeId: string) {
    this.#ownNodeId = ownNodeId;
  }

  update({ complete, changed, removed }: NetworkUpdate): void {
    if (complete) {
      this.#networks.clear();
      this.#nodes.clear();
      for (const id of this.#workloads.keys()) this.#removeMember(id);
    }
    for (const key of removed) {
      const [kind, id = ""] = key.split("/");
      if (kind === "network") this.#networks.delete(id);
      else if (kind === "member") this.#removeMember(id);
    }
    for (const item of changed) {
      if (item.kind === "network") this.#networks.set(item.id, item);
      else if (item.kind === "member") this.#putMember(item);
    }
  }

  /** The nodes that share a network with this one. */
  nodeIds(): string[] {
    return [...this.#nodes.keys()].filter((id) => id !== this.#ownNodeId);
  }

  /** The paths to a node. An ingress network needs a task on one end, and others on both. */
  to(nodeId: string): OverlayPath[] {
    const { host = "", addresses = [] } = this.#nodes.get(nodeId) ?? {};
    const own = this.#nodes.get(this.#ownNodeId)?.addresses;
    return addresses.flatMap(({ networkId, address }) => {
      const spec = this.#networks.get(networkId)?.spec;
      const ends = [nodeId, this.#ownNodeId].filter((id) =>
        this.#workloadsAt.has(`${id}/${networkId}`),
      );
      if (spec === undefined || ends.length < (spec.ingress ? 1 : 2)) return [];
      const ownAddress = own?.find((each) => each.networkId === networkId)?.address;
      if (ownAddress === undefined) return [];
      const isEncrypted = spec.encrypted === true;
      return { nodeId, host, networkId, networkName: spec.name, isEncrypted, address, ownAddress };
    });
  }

  /** `undefined` if this path is not in use. */
  find(nodeId: string, networkId: string): OverlayPath | undefined {
    return this.to(nodeId).find((path) => path.networkId === networkId);
  }

  #putMember(member: NetworkMember): void {
    this.#removeMember(member.id);
    if (member.id === member.nodeId) this.#nodes.set(member.id, member);
    else {
      this.#workloads.set(member.id, member);
      this.#index(member, true);
    }
  }

  #removeMember(id: string): void {
    const workload = this.#workloads.get(id);
    if (workload !== undefined) this.#index(workload, false);
    this.#workloads.delete(id);
    this.#nodes.delete(id);
  }

  #index({ id, nodeId, addresses }: NetworkMember, isIn: boolean): void {
    for (const { networkId } of addresses) {
      this.#workloadsAt.set(`${nodeId}/${networkId}`, id, isIn);
    }
  }
}
