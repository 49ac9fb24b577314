import type { NetworkMember } from "@waggle/swarm-state";
import { Counts } from "../../base/counts.ts";
import type { IndexedUpdate, Members } from "../member-index.ts";

export interface ReachabilityOptions {
  readonly members: Members;
  /** Whether the node is lost now. `wasLost`: the last result. */
  readonly isLost: (nodeId: string, wasLost: boolean) => boolean;
  readonly onNode: (nodeId: string, isLost: boolean) => void;
  readonly onHost: (host: string, isLost: boolean) => void;
}

/**
 * Reports which nodes and hosts get no traffic. A host is lost while all nodes with members on it
 * are. The result depends only on the current members and lost nodes, not on the order of changes.
 */
export class Reachability {
  readonly #options: ReachabilityOptions;
  readonly #membersOnHost = new Counts();
  /** Counts only the members of lost nodes. */
  readonly #lostMembersOnHost = new Counts();
  readonly #lostNodes = new Set<string>();
  readonly #lostHosts = new Set<string>();

  constructor(options: ReachabilityOptions) {
    this.#options = options;
  }

  update({ complete, memberChanges }: IndexedUpdate): void {
    if (complete) {
      this.#membersOnHost.clear();
      this.#lostMembersOnHost.clear();
    }
    const nodeIds = new Set(complete ? this.#lostNodes : []);
    const hosts = new Set(complete ? this.#lostHosts : []);
    const count = ({ id, nodeId, host }: NetworkMember, amount: 1 | -1): void => {
      this.#membersOnHost.add(host, amount);
      if (this.#lostNodes.has(nodeId)) this.#lostMembersOnHost.add(host, amount);
      // While the node itself is a member, its tasks do not affect whether it is lost.
      if (id === nodeId || !this.#options.members.has(nodeId)) nodeIds.add(nodeId);
      hosts.add(host);
    };
    for (const { before, after } of memberChanges) {
      if (before?.nodeId === after?.nodeId && before?.host === after?.host) continue;
      if (before !== undefined) count(before, -1);
      if (after !== undefined) count(after, 1);
    }
    this.#decide(nodeIds, hosts);
  }

  /** Call it when the node's state in gossip changes. */
  nodeChanged(nodeId: string): void {
    // Most nodes of a large swarm share no network with this one.
    if (this.#options.members.hasNode(nodeId)) this.#decide([nodeId]);
  }

  /** Decides about these nodes, then about `hosts` and the hosts of the nodes that have changed. */
  #decide(nodeIds: Iterable<string>, hosts = new Set<string>()): void {
    const { members, onNode, onHost } = this.#options;
    for (const nodeId of nodeIds) {
      const wasLost = this.#lostNodes.has(nodeId);
      const isLost = members.hasNode(nodeId) && this.#options.isLost(nodeId, wasLost);
      if (!toggle(this.#lostNodes, nodeId, isLost)) continue;
      for (const { host } of members.ofNode(nodeId)) {
        this.#lostMembersOnHost.add(host, isLost ? 1 : -1);
        hosts.add(host);
      }
      onNode(nodeId, isLost);
    }
    for (const host of hosts) {
      const lostMembers = this.#lostMembersOnHost.get(host);
      const isLost = lostMembers > 0 && lostMembers === this.#membersOnHost.get(host);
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
