import type { NetworkUpdate } from "@waggle/swarm-agent";
import type { Network } from "@waggle/swarm-state";
import type { Members } from "../member-index.ts";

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

/** Finds the overlay paths that the traffic of this node can take. */
export class UsedPaths {
  readonly #ownNodeId: string;
  readonly #networks = new Map<string, Network>();
  readonly #members: Members;

  constructor(ownNodeId: string, members: Members) {
    this.#ownNodeId = ownNodeId;
    this.#members = members;
  }

  update({ complete, changed, removed }: NetworkUpdate): void {
    if (complete) this.#networks.clear();
    for (const key of removed) {
      if (key.startsWith("network/")) this.#networks.delete(key.slice("network/".length));
    }
    for (const item of changed) if (item.kind === "network") this.#networks.set(item.id, item);
  }

  /** The nodes that share a network with this one. */
  nodeIds(): string[] {
    return [...this.#members.nodeIds()].filter(
      (id) => id !== this.#ownNodeId && this.#members.has(id),
    );
  }

  /** The paths to a node. An ingress network needs a task on one end, and others on both. */
  to(nodeId: string): OverlayPath[] {
    const { host = "", addresses = [] } = this.#members.get(nodeId) ?? {};
    const own = this.#members.get(this.#ownNodeId)?.addresses;
    return addresses.flatMap(({ networkId, address }) => {
      const spec = this.#networks.get(networkId)?.spec;
      const ends = [nodeId, this.#ownNodeId].filter((id) => this.#hasWorkload(id, networkId));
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

  /** Whether a task or attached container of the node is in the network. */
  #hasWorkload(nodeId: string, networkId: string): boolean {
    return [...this.#members.ofNode(nodeId)].some(
      ({ id, addresses }) =>
        id !== nodeId && addresses.some((each) => each.networkId === networkId),
    );
  }
}
