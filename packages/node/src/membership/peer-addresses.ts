import { isIP } from "node:net";
import type { ManagerPeer } from "@waggle/swarm-state";
import { type Address, formatAddress, parseAddress } from "@waggle/transport";
import type { NodeAddresses } from "../peer/network/dial.ts";

interface Sources {
  readonly nodeId: string;
  /** Peer addresses given by the user. */
  readonly given: readonly string[];
  readonly managers: () => readonly ManagerPeer[];
  /** Other nodes from the swarm's state, which only managers have. */
  readonly nodes: () => readonly { readonly id: string; readonly address: string }[];
  /** Whether this node is a worker of a large swarm, or has just joined one. */
  readonly triesOneSeed: boolean;
  /** The address that a node announces in gossip. */
  readonly announcedBy: (nodeId: string) => Address | undefined;
}

/** Where a member looks for other nodes. */
export class PeerAddresses {
  readonly #sources: Sources;
  #triesOneSeed: boolean;

  constructor(sources: Sources) {
    this.#sources = sources;
    this.#triesOneSeed = sources.triesOneSeed;
  }

  /** The other managers. */
  managers(): NodeAddresses[] {
    const { nodeId: ownId, given, managers, announcedBy } = this.#sources;
    const others = managers().filter(({ nodeId }) => nodeId !== ownId);
    return [...others, ...given.map((address) => ({ nodeId: "", address }))].map(
      ({ nodeId, address }) => ({ stored: parseAddress(address), announced: announcedBy(nodeId) }),
    );
  }

  /** Whether the node is a manager that announces another IP address than the known one. */
  hasMoved(nodeId: string): boolean {
    const known = this.#sources.managers().find((manager) => manager.nodeId === nodeId);
    const announced = known && this.#sources.announcedBy(nodeId);
    if (announced === undefined || known === undefined) return false;
    // A host name is resolved at each connection.
    const isName = isIP(parseAddress(known.address).host) === 0;
    return !isName && known.address !== formatAddress(announced);
  }

  /**
   * Where to look for the gossip network. If all managers have new addresses, they find each other
   * through a worker, or through the addresses that the user gave. Without managers, a worker needs
   * the `stored` ones.
   *
   * Each seed costs both sides a TLS handshake and the list of all members. So a node of a large
   * swarm tries one first. All try the same one, which then knows each node that has joined just
   * before.
   */
  seeds(stored: readonly Address[]): readonly Address[] {
    const { nodeId: ownId, given, managers, nodes } = this.#sources;
    const others = [
      ...managers().map(({ nodeId, address }) => ({ id: nodeId, address })),
      ...nodes(),
    ].filter(({ id }) => id !== ownId);
    const addresses = new Set([
      ...given,
      ...others.map(({ address }) => address),
      ...stored.map(formatAddress),
    ]);
    const count = this.#triesOneSeed ? 1 : addresses.size;
    this.#triesOneSeed = false;
    return Array.from(addresses, parseAddress).slice(0, count);
  }
}
