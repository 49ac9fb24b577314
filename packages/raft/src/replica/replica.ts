import type {
  ConfChange,
  ConfState,
  LocalMessage,
  LogIndex,
  Message,
  NodeId,
  RaftCore,
  Ready,
  SnapshotMetadata,
  StorageAppend,
} from "@waggle/raft-core";
import type { RaftStore } from "@waggle/raft-storage";
import type { Offer } from "../network/forwarding.ts";
import type { Verdict } from "../network/frames.ts";
import type { ResolvedOptions } from "../options.ts";
import { isRaftError } from "@waggle/raft-core";
import { confChangeOf } from "@waggle/raft-core/codec";
import { RaftNodeError } from "../errors.ts";
import { EventHub } from "../events.ts";
import { isCode } from "../internal/is-code.ts";
import { withResolvers } from "../internal/with-resolvers.ts";
import { FOLLOWER_WRITES_MAX } from "../limits.ts";
import { Inbound, type InboundFrame } from "../network/inbound.ts";
import { laneOf } from "../network/lanes.ts";
import { PeerLinks } from "../network/links.ts";
import { SnapshotSender } from "../network/snapshot-sender.ts";
import { type AppliedBatch, Applier } from "./applier.ts";
import { DiskWatch } from "./disk-watch.ts";
import { DurableMembers } from "./durable-members.ts";
import { Leadership } from "./leadership.ts";
import { findLostLog } from "./lost-log.ts";
import { membersOf } from "./members.ts";
import { RemovalDetector } from "./removal-detector.ts";
import { type Applied, type Place, Proposals } from "./proposals.ts";
import { Reads } from "./reads.ts";
import { ReceivedSnapshots } from "./received-snapshots.ts";
import { refusalOf, wasRemoved, wasStopped } from "./refusals.ts";
import { Snapshotter } from "./snapshotter.ts";
import { StorageWriter } from "./storage-writer.ts";
import { Submissions } from "./submissions.ts";

/** `removed`: it stopped because it is no longer a member. */
export type ReplicaState = "running" | "removed" | "stopped" | "failed";

/** Everything that a replica needs to start; the state is already loaded. */
export interface ReplicaParts {
  readonly options: ResolvedOptions;
  readonly store: RaftStore;
  readonly core: RaftCore;
  /** The newest snapshot. The state machine is restored from it. */
  readonly snapshot: SnapshotMetadata | undefined;
}

/**
 * The core and its surroundings. One loop takes the core's effects in batches and passes them on without waiting: to
 * the network, to the storage writer, which reports when data is durable, and to the applier. Everything else only
 * passes input to the core and schedules this loop.
 */
export class Replica {
  readonly options: ResolvedOptions;
  readonly core: RaftCore;
  readonly events: EventHub;
  readonly leadership: Leadership;
  readonly proposals: Proposals;
  readonly submissions: Submissions;
  readonly reads: Reads;
  readonly applier: Applier;
  readonly links: PeerLinks;
  readonly sender: SnapshotSender;
  readonly inbound: Inbound;
  readonly writer: StorageWriter;
  readonly disk: DiskWatch;
  readonly removalDetector: RemovalDetector;
  readonly #snapshotter: Snapshotter;
  readonly #heardMs = new Map<NodeId, number>();
  readonly #received: ReceivedSnapshots;
  readonly #durableMembers: DurableMembers;
  #turnEnd = withResolvers<undefined>();
  #scheduled = false;
  #state: ReplicaState = "running";
  #confState: ConfState;
  /** Index of the last entry that was passed to the applier. Its proposals will be settled. */
  #queuedIndex: LogIndex;
  #inboundBytes = 0;
  #cancelTick: () => void = () => undefined;

  constructor(parts: ReplicaParts) {
    const { options, core, store, snapshot } = parts;
    const { logger } = options;
    this.options = options;
    this.core = core;
    this.#confState = core.status().confState;
    this.#queuedIndex = core.status().applied;
    this.events = new EventHub((error) => {
      logger.error("an event listener threw an error", { error });
    });
    this.events.subscribe((event) => {
      options.recorder.event(event);
    });
    this.leadership = new Leadership({ core, events: this.events });
    this.proposals = new Proposals(options.limits, options.recorder);
    this.reads = new Reads({ random: options.random, retryTicks: options.electionTicks });
    const onFailed = (error: unknown): void => {
      this.fail(error);
    };
    this.applier = this.#createApplier(store);
    const [offer, schedule] = [this.#offer, () => this.schedule()];
    this.submissions = new Submissions({ options, core, applier: this.applier, offer, schedule });
    const isAlive = (peer: NodeId): boolean => this.sender.isSending(peer) || this.isAlive(peer);
    this.#snapshotter = new Snapshotter(
      { options, store, core, applier: this.applier, onFailed, isAlive },
      snapshot?.index ?? 0,
    );
    this.links = new PeerLinks({
      options,
      onUnreachable: (peer) => this.#onUnreachable(peer),
      onVerdict: (peer, verdict) => this.#onVerdict(peer, verdict),
    });
    this.removalDetector = this.#createRemovalDetector();
    this.sender = new SnapshotSender({
      options,
      store,
      onDone: (peer, outcome) => {
        this.#feed(() => {
          core.reportSnapshot(peer, outcome);
        });
      },
    });
    this.#received = this.#createReceivedSnapshots(store);
    this.writer = new StorageWriter({
      options,
      store,
      install: (metadata) => this.#received.install(metadata),
      onDone: (request) => {
        this.#onWritten(request);
      },
      onFailed,
    });
    this.#durableMembers = new DurableMembers({ core, writer: this.writer });
    this.disk = new DiskWatch({ options, core, writer: this.writer, events: this.events });
    this.inbound = new Inbound({
      options,
      onMessages: (frame) => this.#onMessages(frame),
      verdictOn: (peer) => this.#verdictOn(peer),
      offer,
      snapshots: this.#received,
    });
  }

  #createReceivedSnapshots(store: RaftStore): ReceivedSnapshots {
    return new ReceivedSnapshots({
      options: this.options,
      store,
      core: this.core,
      onFailed: (error) => this.fail(error),
      isRunning: () => this.#state === "running",
      step: (message) => {
        this.#stepCore(message);
        this.schedule();
      },
    });
  }

  #createRemovalDetector(): RemovalDetector {
    const ports = {
      id: this.core.id,
      electionTicks: this.options.electionTicks,
      hearsLeader: () => {
        const { leader } = this.leadership;
        return leader !== undefined && this.isAlive(leader);
      },
      probeMembership: (peer: NodeId) => {
        this.links.probeMembership(peer);
      },
      onRemoved: (index: LogIndex) => {
        this.options.logger.info("this node was removed from its group", { index });
        this.reads.stop(wasRemoved());
        this.events.emit({ type: "removed", index });
      },
    };
    return new RemovalDetector(ports, { index: this.#queuedIndex, confState: this.#confState });
  }

  #createApplier(store: RaftStore): Applier {
    const ports = {
      options: this.options,
      stateMachine: this.options.stateMachine,
      store,
      onFailed: (error: unknown) => {
        this.fail(error);
      },
      onApplied: (applied: AppliedBatch) => {
        this.#onApplied(applied);
      },
      onRestored: ({ index }: SnapshotMetadata) => {
        this.proposals.onStateReplaced(index);
        this.submissions.restored(index);
        this.reads.applied(index);
        this.events.emit({ type: "restored", index });
      },
    };
    return new Applier(ports, this.core.status().applied);
  }

  get state(): ReplicaState {
    return this.#state;
  }

  get confState(): ConfState {
    return this.#confState;
  }

  start(): void {
    this.#armTick();
    this.schedule();
  }

  /** Resolves when the main loop becomes idle. */
  turn(): Promise<undefined> {
    return this.#turnEnd.promise;
  }

  /** Whether a message from the peer arrived within an election timeout. */
  isAlive(peer: NodeId): boolean {
    if (peer === this.core.id) return true;
    const { clock, electionTicks, tickMs } = this.options;
    return clock.now() - this.heardMs(peer) <= electionTicks * tickMs;
  }

  /** Time of the last message from a peer, by the node's clock; minus infinity if there was none. */
  heardMs(peer: NodeId): number {
    return this.#heardMs.get(peer) ?? -Infinity;
  }

  /** Schedules the main loop for the end of this turn, so that further input of the turn is included. */
  schedule(): void {
    if (this.#scheduled || this.#state !== "running") return;
    this.#scheduled = true;
    this.options.soon(() => {
      this.#run();
    });
  }

  /** Stops all activity and settles waiting calls. */
  halt(state: Exclude<ReplicaState, "running">): void {
    if (this.#state !== "running") return;
    this.#state = state;
    this.#cancelTick();
    this.writer.stop();
    this.inbound.destroy();
    this.#received.destroy();
    this.sender.destroy();
    this.reads.stop(wasStopped());
    this.#turnEnd.resolve(undefined);
  }

  /** Stops the node after an error of the store or the state machine, because it can no longer keep promises. */
  fail(error: unknown): void {
    if (this.#state !== "running") return;
    this.halt("failed");
    this.links.destroy();
    this.proposals.stop();
    this.submissions.stop();
    this.options.logger.error("the node failed", { error });
    this.events.emit({ type: "failed", error });
  }

  /** Waits for the state machine and a running snapshot. */
  async settle(): Promise<void> {
    await Promise.all([this.applier.stop(), this.#snapshotter.stop()]);
  }

  #run(): void {
    try {
      for (;;) {
        this.#flush();
        if (this.#state !== "running" || !this.core.hasReady()) break;
        this.#handle(this.core.ready());
      }
    } catch (error) {
      this.fail(error);
    }
    this.#scheduled = false;
    this.#received.dropUnwanted();
    const ended = this.#turnEnd;
    this.#turnEnd = withResolvers();
    if (this.#state !== "running") this.#turnEnd.resolve(undefined);
    ended.resolve(undefined);
  }

  // Called just before each Ready, so that all proposals of this turn share one append.
  #flush(): void {
    if (this.#state !== "running") return;
    this.submissions.flush();
    if (this.proposals.hasWaiting) {
      this.proposals.flush((data) =>
        this.proposeAtPosition(() => {
          this.core.propose(data);
        }),
      );
    }
    if (this.reads.hasWaiting) {
      this.reads.flush((context) => {
        try {
          this.core.readIndex(context);
          return true;
        } catch (error) {
          if (isRaftError(error)) return false;
          throw error;
        }
      });
    }
  }

  /** Queues a proposal on the leader. @throws RaftNodeError `not-leader`, `overloaded`. */
  propose(
    data: Uint8Array,
    signal?: AbortSignal,
    onPlaced?: (place: Place) => void,
  ): Promise<Applied> {
    // A cheap check, because this runs for every proposal. Raft refuses proposals that pass it wrongly.
    if (this.leadership.leader !== this.core.id) this.leadership.check();
    if (this.applier.isFull(this.options.limits)) {
      const { queuedEntries, queuedBytes } = this.applier;
      const reason = `the state machine is too slow: ${queuedEntries} entries (${queuedBytes} bytes) wait to be applied`;
      throw new RaftNodeError("overloaded", reason);
    }
    const applied = this.proposals.add(data, signal, onPlaced);
    this.schedule();
    return applied;
  }

  // The proposal gets its place in this turn, or is refused. A node cannot become the leader of a later term in between.
  readonly #offer: Offer = (data, term, onAnswer) => {
    let isPlaced = false;
    const onPlaced = ({ index }: Place): void => {
      isPlaced = true;
      onAnswer(index);
    };
    const propose = async (): Promise<void> => {
      if (this.#state !== "running" || this.leadership.term !== term) onAnswer("not-leader");
      else await this.propose(data, undefined, onPlaced);
    };
    propose().catch((error: unknown) => {
      if (!isPlaced) onAnswer(isCode(error, "overloaded") ? "overloaded" : "not-leader");
    });
  };

  /** Makes a proposal on the leader and returns the position of its first entry in the log. @throws RaftNodeError. */
  proposeAtPosition(propose: () => void): Place {
    const { lastIndex, term } = this.core.status();
    try {
      propose();
    } catch (error) {
      throw refusalOf(error);
    }
    return { index: lastIndex + 1, term };
  }

  #handle(ready: Ready): void {
    this.#inboundBytes = 0;
    this.#send(ready.messages);
    if (ready.softState !== undefined) {
      this.reads.leaderChanged();
      this.leadership.changed(ready.softState);
    }
    for (const request of ready.storage) {
      if (request.type === "storage-append") this.#write(request, ready.mustSync);
    }
    this.#queueEntries(ready);
    if (ready.softState !== undefined && ready.softState.role !== "leader") {
      this.proposals.onLeadershipLost(this.#queuedIndex);
    }
    if (ready.hardState !== undefined) this.proposals.committed(ready.hardState.commit);
    for (const read of ready.readStates) this.reads.confirm(read, this.applier.applied);
  }

  #write(request: StorageAppend, mustSync: boolean): void {
    const { snapshot } = request;
    if (snapshot !== undefined) {
      this.#snapshotter.received(snapshot.metadata.index);
      this.#received.claim(snapshot.metadata);
    }
    this.writer.write(request, mustSync);
  }

  /** This write and all earlier ones are durable, so messages that depend on it can be sent. */
  #onWritten(request: StorageAppend): void {
    const { snapshot, responses } = request;
    this.#feed(() => {
      if (this.#durableMembers.written(request)) this.inbound.refreshVerdicts();
      // Queue the restore before Raft continues with later entries.
      if (snapshot !== undefined) this.#install(snapshot.metadata);
      for (const response of responses) {
        if (response.type === "storage-append-response" || response.to === this.core.id) {
          this.core.stepLocal(response as LocalMessage);
        } else {
          this.#send([response]);
        }
      }
    });
  }

  #send(messages: readonly Message[]): void {
    for (const message of messages) {
      if (message.type === "snapshot") this.sender.send(message);
      else this.links.send(message);
    }
  }

  #install(metadata: SnapshotMetadata): void {
    // Whether the snapshot includes proposals of this node is unknown.
    this.proposals.onLeadershipLost(this.#queuedIndex);
    this.#queuedIndex = metadata.index;
    this.#setMembers(metadata.index, metadata.confState, undefined);
    this.inbound.refreshVerdicts();
    this.applier.restore(metadata);
  }

  #queueEntries({ committedEntries, storage }: Ready): void {
    for (const entry of committedEntries) {
      const change = confChangeOf(entry);
      if (change === undefined) continue;
      try {
        this.#setMembers(entry.index, this.core.applyConfChange(change), change);
      } catch (error) {
        // All members refuse it alike, because the result depends only on the members.
        if (!isRaftError(error)) throw error;
        this.options.logger.warn("refused a committed membership change", { error });
      }
    }
    const last = committedEntries.at(-1);
    if (last === undefined) return;
    this.#queuedIndex = last.index;
    if (committedEntries.some(({ kind }) => kind !== "normal")) this.#durableMembers.changed();
    this.applier.apply(committedEntries, this.#confState);
    // For Raft, queued entries count as applied: membership changes are applied immediately, and the applier keeps the
    // order.
    for (const request of storage) {
      if (request.type !== "storage-apply") continue;
      for (const response of request.responses) this.core.stepLocal(response);
    }
  }

  #setMembers(
    index: SnapshotMetadata["index"],
    confState: ConfState,
    change: ConfChange | undefined,
  ): void {
    this.#confState = confState;
    this.links.retainMembers(membersOf(confState));
    this.events.emit({ type: "members", index, confState, change });
    this.removalDetector.changed(index, confState);
  }

  #onApplied(batch: AppliedBatch): void {
    const { results, position } = batch;
    for (const applied of results) this.proposals.applied(applied, applied.result);
    this.submissions.applied(batch);
    this.reads.applied(position.index);
    this.leadership.applied(position.term);
    if (this.#state === "running") this.#snapshotter.consider(batch);
  }

  async #onMessages({ from, messages, byteLength }: InboundFrame): Promise<void> {
    const { limits, clock } = this.options;
    for (const message of messages) this.#step(message);
    // The connection's peer, not the message's sender, because some messages are forwarded.
    this.#heardMs.set(from, clock.now());
    this.links.wake(from);
    this.#inboundBytes += byteLength;
    this.schedule();
    // Entries must leave room for more urgent messages.
    const isBulk = messages.some((message) => laneOf(message) === "bulk");
    const bytesMax = isBulk ? limits.inboundBytesMax : 2 * limits.inboundBytesMax;
    // Each completed write starts a turn.
    while (this.#state === "running" && this.#inboundBytes + this.writer.pendingBytes > bytesMax) {
      await this.turn();
    }
  }

  #step(message: Message): void {
    if (this.#state !== "running" || this.#isTooMuch(message)) return;
    this.#stepCore(message);
    // Leaders send entries only to members.
    if (message.type === "append") this.removalDetector.joinedBy(message.commit);
  }

  // Heartbeat responses and answers to empty appends wait for the disk, too.
  #isTooMuch(message: Message): boolean {
    if (message.type !== "append") return false;
    if (this.writer.pendingRequests >= FOLLOWER_WRITES_MAX) return true;
    return message.entries.length > 0 && this.applier.isFull(this.options.limits);
  }

  // An invalid message is the peer's fault. Other errors are bugs or failures of this node.
  #stepCore(message: Message): void {
    try {
      this.core.step(message);
    } catch (error) {
      if (!isRaftError(error)) this.fail(error);
      const lost = findLostLog(this.core.status(), message);
      if (lost !== undefined) {
        this.writer.write(lost.record, true);
        this.fail(lost.error);
      }
      throw error;
    }
  }

  #onUnreachable(peer: NodeId): void {
    this.#feed(() => {
      this.core.reportUnreachable(peer);
    });
  }

  #verdictOn(peer: NodeId): Verdict | undefined {
    return this.#durableMembers.areDurable
      ? this.removalDetector.verdictOn(peer, this.#queuedIndex)
      : undefined;
  }

  #onVerdict(peer: NodeId, verdict: Verdict): void {
    this.#feed(() => {
      this.removalDetector.handleVerdict(peer, verdict);
    });
  }

  #feed(input: () => void): void {
    if (this.#state !== "running") return;
    try {
      input();
    } catch (error) {
      this.fail(error);
    }
    this.schedule();
  }

  #armTick(): void {
    const { clock, tickMs } = this.options;
    this.#cancelTick = clock.setTimer(tickMs, () => {
      this.#feed(() => {
        this.core.tick();
        this.disk.tick();
        this.removalDetector.tick();
        this.leadership.campaignAlone(this.#confState);
        this.reads.tick(clock.now());
        this.submissions.tick(clock.now());
        this.#armTick();
      });
    });
  }
}
