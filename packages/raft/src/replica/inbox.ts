import { isRaftError, type Message, type NodeId, type RaftCore } from "@waggle/raft-core";
import type { InboundFrame } from "../network/inbound.ts";
import { FOLLOWER_WRITES_MAX } from "../limits.ts";
import { laneOf } from "../network/lanes.ts";
import type { PeerLinks } from "../network/links.ts";
import type { ResolvedOptions } from "../options.ts";
import type { Applier } from "./apply/applier.ts";
import type { Lease } from "./reads/lease.ts";
import { findLostLog } from "./log/lost-log.ts";
import type { RemovalDetector } from "./commits/removal-detector.ts";
import type { ReplicaState } from "./base/state.ts";
import type { StorageWriter } from "./log/storage-writer.ts";

/** Dependencies of {@link Inbox}. */
export interface InboxDependencies {
  readonly options: ResolvedOptions;
  readonly state: ReplicaState;
  readonly core: RaftCore;
  readonly applier: Applier;
  readonly links: PeerLinks;
  readonly commits: { readonly removalDetector: RemovalDetector };
  schedule(): void;
  turn(): Promise<undefined>;
  fail(error: unknown): void;
}

/** Passes peer messages to the core, with back-pressure from the disk and the state machine. */
export class Inbox {
  readonly #replica: InboxDependencies;
  readonly #writer: StorageWriter;
  readonly #lease: Lease | undefined;
  readonly #heardMs = new Map<NodeId, number>();
  /** Bytes received since the last Ready. */
  #bytes = 0;

  constructor(replica: InboxDependencies, writer: StorageWriter, lease: Lease | undefined) {
    this.#replica = replica;
    this.#writer = writer;
    this.#lease = lease;
  }

  /** Whether a message from the peer arrived within an election timeout. */
  isAlive(peer: NodeId): boolean {
    if (peer === this.#replica.core.id) return true;
    const { clock, electionTicks, tickMs } = this.#replica.options;
    return clock.now() - this.heardMs(peer) <= electionTicks * tickMs;
  }

  /**
   * Time of the last message from a peer, by the node's clock; minus infinity if there was none.
   */
  heardMs(peer: NodeId): number {
    return this.#heardMs.get(peer) ?? -Infinity;
  }

  /** Called for each Ready. From then on, the storage writer counts the received entries. */
  taken(): void {
    this.#bytes = 0;
  }

  /**
   * Handles a frame of messages, and resolves when the node can accept more.
   * @throws RaftError if a message is invalid.
   */
  async receive({ from, messages, byteLength }: InboundFrame): Promise<void> {
    const replica = this.#replica;
    const { limits, clock } = replica.options;
    for (const message of messages) this.#admit(message);
    // The connection's peer, not the message's sender, because some messages are forwarded.
    this.#heardMs.set(from, clock.now());
    replica.links.wake(from);
    this.#bytes += byteLength;
    replica.schedule();
    // Entries must leave buffer capacity for more urgent messages.
    const isBulk = messages.some((message) => laneOf(message) === "bulk");
    const bytesMax = isBulk ? limits.inboundBytesMax : 2 * limits.inboundBytesMax;
    // Each completed write triggers an iteration of the main loop.
    while (replica.state === "running" && this.#bytes + this.#writer.pendingBytes > bytesMax) {
      await replica.turn();
    }
  }

  /**
   * Passes a message to the core. An invalid message is the peer's fault. Other errors are bugs or
   * failures of this node.
   */
  step(message: Message): void {
    const replica = this.#replica;
    try {
      replica.core.step(message);
    } catch (error) {
      if (!isRaftError(error)) replica.fail(error);
      const lost = findLostLog(replica.core.status(), message);
      if (lost !== undefined) {
        this.#writer.write(lost.record, true);
        replica.fail(lost.error);
      }
      throw error;
    }
  }

  #admit(message: Message): void {
    if (this.#replica.state !== "running" || this.#exceedsBacklog(message)) return;
    // Only a member with a log becomes a voter, so one that receives a vote request without a log
    // has lost it.
    const asksForVote = message.type === "vote" || message.type === "pre-vote";
    if (asksForVote && this.#replica.core.status().lastIndex === 0) return;
    if (this.#lease?.intercept(message) === true) return;
    this.step(message);
    // Leaders send appends only to members, so this node was a member as of the leader's commit
    // index.
    if (message.type === "append") this.#replica.commits.removalDetector.joinedBy(message.commit);
  }

  // Whether to drop an append because of the write or apply backlog. The write limit also covers
  // empty appends, because their responses queue behind disk writes.
  #exceedsBacklog(message: Message): boolean {
    if (message.type !== "append") return false;
    const { applier, options } = this.#replica;
    if (this.#writer.pendingRequests >= FOLLOWER_WRITES_MAX) return true;
    return message.entries.length > 0 && applier.isFull(options.limits);
  }
}
