import type { Changes, Peer } from "@waggle/relay";
import type { MemberChange, Members } from "../member-index.ts";

export interface PeersOptions {
  readonly nodeId: string;
  readonly members: Members;
  readonly isLost: (nodeId: string) => boolean;
}

/** Derives the peers of this node's relay: all other nodes that have members. */
export class Peers {
  readonly #options: PeersOptions;
  readonly #staleNodes = new Set<string>();

  constructor(options: PeersOptions) {
    this.#options = options;
  }

  memberChanged({ id, before, after }: MemberChange): void {
    const nodeId = (after ?? before)?.nodeId ?? "";
    // If the node itself is a member, its tasks do not affect the peer.
    if (id !== nodeId && this.#options.members.has(nodeId)) return;
    const isSame = before?.host === after?.host && before?.relayPort === after?.relayPort;
    if (!isSame) this.nodeChanged(nodeId);
  }

  nodeChanged(nodeId: string): void {
    if (nodeId !== this.#options.nodeId) this.#staleNodes.add(nodeId);
  }

  /** The changes since the last call. */
  take(): Required<Changes<Peer>> {
    const put: Peer[] = [];
    const remove: string[] = [];
    for (const nodeId of this.#staleNodes) {
      const peer = this.#peerOf(nodeId);
      if (peer === undefined) remove.push(nodeId);
      else put.push(peer);
    }
    this.#staleNodes.clear();
    return { put, remove };
  }

  #peerOf(id: string): Peer | undefined {
    const { members, isLost } = this.#options;
    // All members of a node have the same host and port.
    const [first] = members.ofNode(id);
    if (first === undefined) return undefined;
    const { host, relayPort: port } = members.get(id) ?? first;
    return { id, address: port === undefined ? undefined : { host, port }, lost: isLost(id) };
  }
}
