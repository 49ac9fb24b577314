import type {
  ConfState,
  LocalMessage,
  Message,
  NodeId,
  RaftCore,
  Ready,
  SnapshotMetadata,
  StorageAppend,
} from "@waggle/raft-core";
import type { RaftNodeStatus } from "../node.ts";
import type { ResolvedOptions } from "../options.ts";
import { EventHub } from "../events.ts";
import { Identity, type LoadedStore } from "../identity/identity.ts";
import { Inbound } from "../network/inbound.ts";
import { PeerLinks } from "../network/links.ts";
import { SnapshotSender } from "../network/snapshot-sender.ts";
import { type AppliedBatch, Applier } from "./apply/applier.ts";
import { BatchDelay } from "./base/batch-delay.ts";
import { stoppedError } from "./base/call-errors.ts";
import { Leadership } from "./base/leadership.ts";
import type { Monitor } from "./base/monitor.ts";
import type { ReplicaState } from "./base/state.ts";
import { Ticker } from "./base/ticker.ts";
import { CommitHandler } from "./commits/commits.ts";
import { DurableMembers } from "./commits/durable-members.ts";
import { Inbox } from "./inbox.ts";
import { StorageWriter } from "./log/storage-writer.ts";
import { DiskStallDetector } from "./monitors/disk-stall-detector.ts";
import { MemberFormats } from "./monitors/member-formats.ts";
import { Reports } from "./monitors/reports.ts";
import { StateCheck } from "./monitors/state-check.ts";
import { Proposals } from "./proposals/proposals.ts";
import { createProposalHandler, appendAndLocate } from "./proposals/propose.ts";
import { Submissions } from "./proposals/submissions.ts";
import { Lease } from "./reads/lease.ts";
import { Reads, requestReadIndex } from "./reads/reads.ts";
import { ReceivedSnapshots } from "./snapshots/received-snapshots.ts";
import { Snapshotter } from "./snapshots/snapshotter.ts";

/** Everything that a replica needs to start; the state is already loaded. */
export interface ReplicaDependencies extends LoadedStore {
  readonly options: ResolvedOptions;
  readonly core: RaftCore;
}

/**
 * Connects the Raft core to the network, the store and the state machine. One loop takes the core's
 * effects in batches and passes them on without waiting: to the network, to the storage writer,
 * which reports when data is durable, and to the applier. Everything else only passes input to the
 * core and schedules this loop.
 */
export class Replica {
  readonly options: ResolvedOptions;
  readonly core: RaftCore;
  readonly events: EventHub = new EventHub((error) => {
    this.options.logger.error("an event listener threw an error", { error });
  });
  readonly leadership: Leadership = new Leadership(this);
  readonly submissions: Submissions;
  readonly proposals: Proposals;
  readonly reads: Reads;
  readonly commits: CommitHandler;
  readonly applier: Applier;
  readonly snapshotter: Snapshotter;
  readonly links: PeerLinks;
  readonly inbound: Inbound;
  readonly inbox: Inbox;
  readonly identity: Identity;
  readonly formats: MemberFormats;
  readonly #stateCheck = new StateCheck(this);
  readonly reports: Reports = new Reports(this, this.#stateCheck);
  /** Only in the read mode `lease`. */
  readonly #lease: Lease | undefined;
  readonly #writer: StorageWriter;
  readonly #sender: SnapshotSender;
  readonly #disk: DiskStallDetector;
  /** In the order in which each tick runs them. */
  readonly #monitors: readonly Monitor[];
  readonly #received: ReceivedSnapshots;
  readonly #ticker: Ticker;
  readonly #proposalDelay = new BatchDelay(this);
  readonly #readDelay = new BatchDelay(this);
  #iterationEnd = Promise.withResolvers<undefined>();
  #scheduled = false;
  #state: ReplicaState = "running";
  #failure: unknown;

  constructor({ options, core, store, initial, identity }: ReplicaDependencies) {
    const { events, leadership, reports } = this;
    const onFailed = (error: unknown): void => this.fail(error);
    const schedule = (): void => this.schedule();
    const offer = createProposalHandler(this, "self");
    this.options = options;
    this.core = core;
    events.subscribe((event) => options.recorder.event(event));
    this.formats = new MemberFormats(this, identity.formats);
    this.proposals = new Proposals(options.limits, options.recorder);
    this.reads = new Reads({ random: options.random, retryTicks: options.electionTicks });
    const applier = new Applier(
      {
        options,
        stateMachine: options.stateMachine,
        store,
        onFailed,
        onApplied: (batch) => this.#onApplied(batch),
        onRestored: (metadata) => this.#onRestored(metadata),
      },
      core.status().applied,
    );
    this.applier = applier;
    this.submissions = new Submissions({ options, reports, core, applier, offer, schedule });
    const isAlive = (peer: NodeId): boolean =>
      this.#sender.isSending(peer) || this.inbox.isAlive(peer);
    this.snapshotter = new Snapshotter(
      { options, store, core, applier, onFailed, isAlive },
      initial.snapshot?.index ?? 0,
    );
    this.links = new PeerLinks({
      options,
      reports,
      onUnreachable: (peer) => this.#feed(() => core.reportUnreachable(peer)),
      onNonMemberNotice: (peer, notice) => {
        this.#feed(() => this.commits.removalDetector.handleNonMemberNotice(peer, notice));
      },
    });
    this.#sender = new SnapshotSender({
      options,
      reports,
      store,
      onDone: (peer, outcome) => this.#feed(() => core.reportSnapshot(peer, outcome)),
    });
    this.#received = new ReceivedSnapshots({
      options,
      store,
      core,
      onFailed,
      isRunning: () => this.#state === "running",
      step: (message) => {
        this.inbox.step(message);
        this.schedule();
      },
    });
    const writer = new StorageWriter({
      options,
      store,
      install: (metadata) => this.#received.install(metadata),
      onDone: (request) => this.#onWritten(request),
      onFailed,
    });
    this.#writer = writer;
    this.identity = new Identity(this, writer, { store, initial, identity });
    this.#lease = options.readMode === "lease" ? new Lease(this) : undefined;
    this.inbox = new Inbox(this, writer, this.#lease);
    this.commits = new CommitHandler(this, new DurableMembers({ core, writer }));
    this.#disk = new DiskStallDetector({ options, core, writer, events });
    this.inbound = this.#createInbound();
    this.#ticker = new Ticker(this, writer, () => this.#tick());
    this.#monitors = [
      this.#disk,
      this.formats,
      reports,
      this.commits.removalDetector,
      leadership,
      this.reads,
      this.submissions,
      this.#stateCheck,
    ];
  }

  #createInbound(): Inbound {
    return new Inbound({
      options: this.options,
      reports: this.reports,
      onMessages: (frame) => this.inbox.receive(frame),
      nonMemberNoticeFor: (peer) => this.commits.nonMemberNoticeFor(peer),
      offer: createProposalHandler(this, "peer"),
      snapshots: this.#received,
    });
  }

  get state(): ReplicaState {
    return this.#state;
  }

  /** The error that has stopped the node. */
  get failure(): unknown {
    return this.#failure;
  }

  get confState(): ConfState {
    return this.commits.confState;
  }

  /** What the private parts add to the node's status. */
  get diagnostics(): Pick<RaftNodeStatus, "storage" | "snapshotsSending" | "stateCheck"> {
    const { pendingRequests, pendingBytes, waitingMs } = this.#writer;
    const storage = { pendingRequests, pendingBytes, waitingMs, isStalled: this.#disk.isStalled };
    return { storage, snapshotsSending: this.#sender.count, stateCheck: this.#stateCheck.status };
  }

  start(): void {
    this.reports.start();
    this.#ticker.start();
    this.schedule();
  }

  /** Resolves when the main loop becomes idle. */
  turn(): Promise<undefined> {
    this.#ticker.wake();
    return this.#iterationEnd.promise;
  }

  /**
   * Schedules the main loop for the end of this event-loop iteration, so that input arriving until
   * then is batched.
   */
  schedule(): void {
    this.#ticker.wake();
    this.scheduleBrief();
  }

  /** Like {@link schedule}, for input that an idle node handles within one iteration. */
  scheduleBrief(): void {
    if (this.#scheduled || this.#state !== "running") return;
    this.#scheduled = true;
    this.options.soon(() => this.#run());
  }

  /** Stops all activity and settles waiting calls. */
  halt(state: Exclude<ReplicaState, "running">): void {
    if (this.#state !== "running") return;
    this.#state = state;
    this.#ticker.stop();
    this.#proposalDelay.reset();
    this.#readDelay.reset();
    this.#writer.stop();
    this.formats.save();
    this.identity.stop();
    this.inbound.destroy();
    this.#received.destroy();
    this.#sender.destroy();
    this.reads.stop(stoppedError(this.#failure));
    this.#iterationEnd.resolve(undefined);
  }

  /**
   * Stops the node after an error of the store or the state machine, because it can no longer
   * uphold Raft's guarantees.
   */
  fail(error: unknown): void {
    if (this.#state !== "running") return;
    this.#failure = error;
    this.halt("failed");
    this.links.destroy();
    this.proposals.stop(error);
    this.submissions.stop(error);
    this.options.logger.error("the node failed", { error });
    this.events.emit({ type: "failed", error });
  }

  /** Waits for the state machine and a running snapshot. */
  async settle(): Promise<void> {
    await Promise.all([this.applier.stop(), this.snapshotter.stop()]);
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
    if (this.reads.count > 0) this.#ticker.wake();
    this.#received.dropUnwanted();
    const ended = this.#iterationEnd;
    this.#iterationEnd = Promise.withResolvers();
    if (this.#state !== "running") this.#iterationEnd.resolve(undefined);
    ended.resolve(undefined);
  }

  // Passes queued calls to the core just before each Ready, so that all proposals of this iteration
  // share one append.
  #flush(): void {
    if (this.#state !== "running") return;
    this.submissions.flush();
    // A node that has lost leadership does not delay proposals. They are rejected immediately, so
    // that none is carried over into a later term.
    const isProposing = this.proposals.hasInFlight && this.leadership.term !== undefined;
    if (this.proposals.hasWaiting && this.#proposalDelay.maySend(isProposing)) {
      this.proposals.flush((data) => appendAndLocate(this.core, () => this.core.propose(data)));
    }
    const leased = this.reads.hasWaiting ? this.#lease?.readIndex() : undefined;
    if (leased !== undefined) this.reads.confirmWaiting(leased, this.applier.applied);
    if (this.reads.hasWaiting && this.#readDelay.maySend(this.reads.hasInFlight)) {
      this.reads.flush((context) => requestReadIndex(this.core, context));
    }
  }

  #handle(ready: Ready): void {
    this.inbox.taken();
    this.#send(ready.messages);
    if (ready.softState !== undefined) {
      this.reads.leaderChanged();
      this.leadership.changed(ready.softState);
    } else if (ready.hardState !== undefined) this.leadership.noteTerm(ready.hardState.term);
    for (const request of ready.storage) {
      if (request.type === "storage-append") this.#write(request, ready.mustSync);
    }
    this.commits.queue(ready);
    if (ready.softState !== undefined && ready.softState.role !== "leader") {
      this.proposals.onLeadershipLost(this.commits.queuedIndex);
    }
    if (ready.hardState !== undefined) this.proposals.committed(ready.hardState.commit);
    for (const read of ready.readStates) {
      this.#lease?.confirm(read);
      this.reads.confirm(read, this.applier.applied);
    }
  }

  #write(request: StorageAppend, mustSync: boolean): void {
    const { snapshot } = request;
    if (snapshot !== undefined) {
      this.snapshotter.received(snapshot.metadata.index);
      this.#received.claim(snapshot.metadata);
    }
    this.#writer.write(request, mustSync);
  }

  /**
   * Called when this write and all earlier ones are durable, so messages that depend on it can be
   * sent.
   */
  #onWritten(request: StorageAppend): void {
    this.#feed(() => {
      // First, so that a restore is queued before Raft continues with later entries.
      this.commits.written(request);
      for (const response of request.responses) {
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
      this.#lease?.sending(message);
      if (message.type === "snapshot") this.#sender.send(message);
      else this.links.send(message);
    }
  }

  #onApplied(batch: AppliedBatch): void {
    const { results, position } = batch;
    for (const applied of results) this.proposals.applied(applied, applied.result);
    this.#ticker.wake();
    if (this.proposals.hasWaiting) this.schedule();
    this.submissions.applied(batch);
    this.reads.applied(position.index);
    this.leadership.applied(position.term);
    if (this.#state === "running") this.snapshotter.consider(batch);
  }

  #onRestored({ index }: SnapshotMetadata): void {
    this.proposals.onStateReplaced(index);
    this.submissions.restored(index);
    this.snapshotter.restored();
    this.reads.applied(index);
    this.events.emit({ type: "restored", index });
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

  #tick(): void {
    try {
      this.core.tick();
      this.#writer.flush();
      const nowMs = this.options.clock.now();
      for (const monitor of this.#monitors) monitor.tick(nowMs);
    } catch (error) {
      this.fail(error);
    }
    this.scheduleBrief();
  }
}
