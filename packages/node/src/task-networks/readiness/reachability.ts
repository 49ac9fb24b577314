import type { NetworkUpdate } from "@waggle/swarm-agent";
import type { NetworkMember } from "@waggle/swarm-state";
import { Multimap } from "../../base/multimap.ts";

export interface ReachabilityOptions {
  /** Whether the node is lost now. `wasLost`: the last result. */
  readonly isLost: (nodeId: string, wasLost: boolean) => boolean;
  readonly onNode: (nodeId: string, isLost: boolean) => void;
  readonly onHost: (host: string, isLost: boolean) => void;
}

type MemberLocation = Pick<NetworkMember, "nodeId" | "host">;

/**
 * Reports which nodes and hosts get no traffic. A host is lost while all nodes with members on it
 * are. The result depends only on the current members and lost nodes, not on the order of changes.
 */
export class Reachability {
  readonly #options: ReachabilityOptions;
  /** By member id. */
  readonly #places = new Map<string, MemberLocation>();
  readonly #placesOfNode = new Multimap<MemberLocation>();
  readonly #nodesOfHost = new Multimap<string>();
  /** The hosts of each node. A node that has moved has two while its updated members arrive. */
  readonly #hostsOfNode = new Multimap<string>();
  readonly #lostNodes = new Set<string>();
  readonly #lostHosts = new Set<string>();

  constructor(options: ReachabilityOptions) {
    this.#options = options;
  }

  update({ complete, changed, removed }: NetworkUpdate): void {
    const nodeIds = new Set<string>();
    const set = (id: string, place: MemberLocation | undefined): void => {
      const before = this.#places.get(id);
      if (!complete && before?.nodeId === place?.nodeId && before?.host === place?.host) return;
      for (const each of [before, place]) {
        if (each === undefined) continue;
        this.#placesOfNode.set(each.nodeId, each, each === place);
        nodeIds.add(each.nodeId);
      }
      if (place === undefined) this.#places.delete(id);
      else this.#places.set(id, place);
    };
    if (complete) for (const id of this.#places.keys()) set(id, undefined);
    for (const key of removed) {
      if (key.startsWith("member/")) set(key.slice("member/".length), undefined);
    }
    for (const item of changed) {
      if (item.kind === "member") set(item.id, { nodeId: item.nodeId, host: item.host });
    }
    this.#decide(nodeIds);
  }

  /** Call it when the node's state in gossip changes. */
  nodeChanged(nodeId: string): void {
    // Most nodes of a large swarm share no network with this one.
    if (this.#placesOfNode.has(nodeId)) this.#decide([nodeId]);
  }

  allChanged(): void {
    this.#decide(new Set(Array.from(this.#places.values(), ({ nodeId }) => nodeId)));
  }

  #decide(nodeIds: Iterable<string>): void {
    const { onNode, onHost } = this.#options;
    const concerned = new Set<string>();
    for (const nodeId of nodeIds) {
      const hosts = new Set(Array.from(this.#placesOfNode.get(nodeId), ({ host }) => host));
      for (const host of [...this.#hostsOfNode.get(nodeId), ...hosts]) {
        this.#hostsOfNode.set(nodeId, host, hosts.has(host));
        this.#nodesOfHost.set(host, nodeId, hosts.has(host));
        concerned.add(host);
      }
      const isLost = hosts.size > 0 && this.#options.isLost(nodeId, this.#lostNodes.has(nodeId));
      if (toggle(this.#lostNodes, nodeId, isLost)) onNode(nodeId, isLost);
    }
    for (const host of concerned) {
      const nodes = [...this.#nodesOfHost.get(host)];
      const isLost = nodes.length > 0 && nodes.every((id) => this.#lostNodes.has(id));
      if (toggle(this.#lostHosts, host, isLost)) onHost(host, isLost);
    }
  }
}

/** Returns whether the set changed. */
function toggle(set: Set<string>, key: string, isIn: boolean): boolean {
  if (set.has(key) === isIn) return false;
  if (isIn) set.add(key);
  else set.delete(key);
  return true;
}
