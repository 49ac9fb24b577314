import type { PeerDirectory } from "@waggle/swarm-manager";
import { type Address, type Connection, parseAddress } from "@waggle/transport";
import { NodeError } from "../../base/errors.ts";
import type { GossipNetwork } from "../../peer/gossip/gossip-network.ts";
import { dialMoved } from "../../peer/network/dial.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { type ProtocolName, PROTOCOLS } from "../../peer/network/protocols.ts";
import type { ReleaseGuard } from "../release-guard.ts";

export interface ManagerDialerOptions {
  readonly network: Pick<NodeNetwork, "dial" | "clock" | "address">;
  readonly gossip: Pick<GossipNetwork, "addressOf">;
  readonly peers: Pick<PeerDirectory, "all">;
  readonly releases: Pick<ReleaseGuard, "checkManager">;
}

/** A manager that has connected to this one. Its certificate proves the node id. */
export interface InboundManager {
  readonly raftId: number;
  readonly nodeId: string;
}

/**
 * Connects to managers by their Raft ids.
 *
 * A manager that was offline may have missed the entry that added the current leader, and receives
 * that entry only if it can respond to the leader. So a manager that is not in the peer directory
 * is dialed too, as long as it has an inbound Raft connection. Raft limits these connections, and
 * the network closes them when their certificate is revoked.
 */
export class ManagerDialer {
  readonly #options: ManagerDialerOptions;
  readonly #senders = new Map<Connection, InboundManager>();

  constructor(options: ManagerDialerOptions) {
    this.#options = options;
  }

  /** Stores the sender of a Raft connection until the connection closes. */
  addSender(connection: Connection, sender: InboundManager): void {
    this.#senders.set(connection, sender);
    void connection.closed.then(() => this.#senders.delete(connection));
  }

  /** Connects to a manager, which must prove its node id and run a supported release. */
  async dial(raftId: number, protocol: ProtocolName): Promise<Connection> {
    await this.checkRelease(raftId);
    return this.#connect(raftId, protocol);
  }

  /** See {@link ReleaseGuard.checkManager}. */
  async checkRelease(raftId: number): Promise<void> {
    const connect = () => this.#connect(raftId, PROTOCOLS.managerCalls.name);
    await this.#options.releases.checkManager(this.#find(raftId).nodeId, connect);
  }

  #connect(raftId: number, protocol: ProtocolName): Promise<Connection> {
    const { network, gossip } = this.#options;
    const { nodeId, stored } = this.#find(raftId);
    const announced = gossip.addressOf(nodeId);
    return dialMoved(network, { stored, announced }, protocol, { nodeId });
  }

  #find(raftId: number): { readonly nodeId: string; readonly stored: Address } {
    const { peers, network } = this.#options;
    const known = peers.all().find((peer) => peer.raftId === raftId);
    if (known !== undefined) return { nodeId: known.nodeId, stored: parseAddress(known.address) };
    for (const [{ remote }, sender] of this.#senders) {
      if (sender.raftId !== raftId) continue;
      // Guess that the peer uses this node's port, as in most swarms. Gossip supplies the real one,
      // unless this node has also missed a new gossip key.
      return { nodeId: sender.nodeId, stored: { host: remote.host, port: network.address.port } };
    }
    throw new NodeError("unavailable", `the address of manager ${raftId} is unknown`);
  }
}
