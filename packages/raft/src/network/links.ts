import { type LinkDependencies, PeerLink } from "./peer-link.ts";
import type { Message, NodeId } from "@waggle/raft-core";
import { CommitCoalescer } from "./commit-coalescer.ts";
import { type Lane, laneOf } from "./lanes.ts";

type PeerLanes = Readonly<Record<Lane, PeerLink>>;

/**
 * Outgoing connections: one link per peer and lane (`bulk` for entries, `prompt` for
 * latency-sensitive messages). A link connects when it has a message to send.
 */
export class PeerLinks {
  readonly coalescer: CommitCoalescer;
  readonly #deps: LinkDependencies;
  readonly #links = new Map<NodeId, PeerLanes>();
  /** Links to former members that still send queued messages. */
  readonly #closing = new Set<PeerLink>();

  constructor(deps: LinkDependencies) {
    this.#deps = deps;
    this.coalescer = new CommitCoalescer(deps.options.clock, (message) => {
      this.#linksTo(message.to)[laneOf(message)].send(message);
    });
  }

  get queuedBytes(): number {
    return this.#current().reduce((sum, link) => sum + link.queuedBytes, 0);
  }

  /** Peers with at least one open connection. */
  get connected(): readonly NodeId[] {
    return [...new Set(this.#current().flatMap((link) => (link.connected ? link.peer : [])))];
  }

  send(message: Message): void {
    this.coalescer.send(message);
  }

  /**
   * Asks a peer whether this node is a member. The peer responds only if this node is not a member.
   */
  probeMembership(peer: NodeId): void {
    this.#linksTo(peer).prompt.probeMembership();
  }

  sendReport(current: Uint8Array): void {
    for (const { prompt } of this.#links.values()) prompt.sendReport(current);
  }

  wake(peer: NodeId): void {
    const links = this.#links.get(peer);
    if (links === undefined) return;
    for (const link of Object.values(links)) link.wake();
  }

  /** Closes the links to nodes that are not in `members`. */
  retainMembers(members: ReadonlySet<NodeId>): void {
    this.coalescer.flush();
    for (const [peer, links] of this.#links) {
      if (members.has(peer)) continue;
      this.#links.delete(peer);
      for (const link of Object.values(links)) {
        this.#closing.add(link);
        void link.close().then(() => this.#closing.delete(link));
      }
    }
  }

  async close(): Promise<void> {
    this.coalescer.flush();
    await Promise.all(this.#all().map((link) => link.close()));
  }

  destroy(): void {
    this.coalescer.clear();
    for (const link of this.#all()) link.destroy();
    this.#links.clear();
  }

  #linksTo(peer: NodeId): PeerLanes {
    const known = this.#links.get(peer);
    if (known !== undefined) return known;
    const links = {
      bulk: new PeerLink(peer, this.#deps),
      prompt: new PeerLink(peer, this.#deps),
    };
    this.#links.set(peer, links);
    return links;
  }

  #current(): readonly PeerLink[] {
    return [...this.#links.values()].flatMap((links) => Object.values(links));
  }

  #all(): readonly PeerLink[] {
    return [...this.#current(), ...this.#closing];
  }
}
