import type { ProposalResult } from "./replica/proposals/proposals.ts";
import type {
  CallOptions,
  LeaderWork,
  NewMember,
  ProposalOutcome,
  RaftNode,
  RaftNodeStatus,
  ReadOptions,
  StaleRead,
  StopTask,
} from "./node.ts";
import type { ConfState, NodeId } from "@waggle/raft-core";
import { type ProposalPlace, RaftNodeError } from "./errors.ts";
import type { PeerConnection } from "./network/connection.ts";
import type { RaftNodeListener } from "./events.ts";
import type { RaftStore } from "@waggle/raft-storage";
import type { RaftTransport } from "./transport.ts";
import type { Replica } from "./replica/replica.ts";
import type { LogPosition } from "./recovery.ts";
import { checkCallOptions, checkId, checkMethods, checkType, copyBytes } from "./arguments.ts";
import { encodeBackup } from "./backup/format.ts";
import { waitWithTimeout } from "./clock.ts";
import {
  REMOVAL_GRACE_ELECTION_TIMEOUTS,
  LEADER_TIMEOUT_MS_DEFAULT,
  PROPOSAL_BYTES_MAX,
  READ_TIMEOUT_MS_DEFAULT,
  STOP_APPLY_MS,
  STOP_CLOSE_MS,
  STOP_STORE_MS,
  STOP_TRANSFER_MS,
} from "./limits.ts";
import { LeaderWatch } from "./replica/calls/leader-watch.ts";
import { checkedCall, type MemberCall } from "./network/member-requests.ts";
import { checkInteger } from "./options.ts";
import { createMemberService } from "./replica/membership/member-calls.ts";
import { MemberForwarder } from "./replica/membership/member-forwarder.ts";
import { outcomeOf } from "./replica/calls/outcome.ts";
import { propose } from "./replica/proposals/propose.ts";
import { removedError, stoppedError } from "./replica/base/call-errors.ts";
import { checkCall } from "./replica/calls/call.ts";
import { openFreshSnapshot } from "./replica/calls/snapshot-now.ts";
import { StopTasks } from "./replica/calls/stop-tasks.ts";
import { hasSuccessor, transferLeadership } from "./replica/calls/transfer.ts";

const NO_CONTEXT: Uint8Array = new Uint8Array(0);

/** Implements {@link RaftNode} with a {@link Replica}. */
export class RaftNodeImpl implements RaftNode {
  readonly #replica: Replica;
  readonly #store: RaftStore;
  readonly #transport: RaftTransport;
  readonly #leaderWatch: LeaderWatch;
  readonly #forwarder: MemberForwarder;
  readonly #stopTasks: StopTasks;
  #stopping: Promise<void> | undefined;

  /** The node closes `store` and `transport` when it stops. */
  constructor(replica: Replica, store: RaftStore, transport: RaftTransport) {
    this.#replica = replica;
    this.#store = store;
    this.#transport = transport;
    this.#leaderWatch = new LeaderWatch(replica);
    this.#forwarder = new MemberForwarder(replica);
    this.#stopTasks = new StopTasks(replica);
    replica.inbound.serveMembers(createMemberService(replica));
    replica.events.subscribe((event) => {
      if (event.type === "failed") this.#stopping ??= this.#close("failed");
      if (event.type === "removed") this.#stopping ??= this.#leave();
    });
  }

  get id(): NodeId {
    return this.#replica.core.id;
  }

  /** Starts to accept connections. If that fails, stops the node and rethrows the error. */
  async listen(): Promise<void> {
    try {
      await this.#transport.listen?.((connection) => this.accept(connection));
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  async propose(data: Uint8Array, options: CallOptions = {}): Promise<ProposalResult> {
    this.#checkRunning();
    checkCallOptions(options);
    return propose(this.#replica, copyProposal(data), options.signal);
  }

  async submit(data: Uint8Array, options: ReadOptions = {}): Promise<ProposalResult> {
    this.#checkRunning();
    checkCallOptions(options);
    return this.#submit(data, options);
  }

  async waitForLeader(options: ReadOptions = {}): Promise<NodeId> {
    checkCallOptions(options);
    return this.#leaderWatch.waitForLeader(options);
  }

  async whileLeader(work: LeaderWork, options: CallOptions = {}): Promise<void> {
    checkType("work", work, "function");
    checkCallOptions(options);
    return this.#leaderWatch.whileLeader(work, options);
  }

  async read(options: ReadOptions = {}): Promise<number> {
    this.#checkRunning();
    checkCallOptions(options);
    const { signal, timeoutMs = READ_TIMEOUT_MS_DEFAULT } = options;
    const deadlineMs = this.#replica.options.clock.now() + timeoutMs;
    const done = this.#replica.reads.add({ deadlineMs, signal });
    this.#replica.scheduleBrief();
    return done;
  }

  readStale(): StaleRead {
    const { leadership, applier, options } = this.#replica;
    const { leader } = leadership;
    const index = applier.applied;
    if (leader === undefined) return { index, leaderHeardMs: undefined };
    if (leader === this.id) return { index, leaderHeardMs: 0 };
    // A member that just started may know the leader only from another member.
    const heardMs = options.clock.now() - this.#replica.inbox.heardMs(leader);
    return { index, leaderHeardMs: Number.isFinite(heardMs) ? heardMs : undefined };
  }

  async outcomeOf(place: ProposalPlace, options: ReadOptions = {}): Promise<ProposalOutcome> {
    checkType("place", place, "object");
    checkInteger("place.index", place.index, 0);
    checkInteger("place.term", place.term, 0);
    checkCallOptions(options);
    const { clock } = this.#replica.options;
    const deadlineMs = clock.now() + (options.timeoutMs ?? READ_TIMEOUT_MS_DEFAULT);
    return outcomeOf(this.#replica, place, async () => {
      const timeoutMs = deadlineMs - clock.now();
      if (timeoutMs > 0) return this.read({ ...options, timeoutMs });
      throw new RaftNodeError("timeout", "the proposal is not decided yet; try again");
    });
  }

  accept(connection: PeerConnection, onSender?: (id: NodeId) => void): void {
    checkMethods("connection", connection, ["destroy"]);
    if (onSender !== undefined) checkType("onSender", onSender, "function");
    this.#replica.inbound.accept(connection, onSender);
  }

  addMember(
    id: NodeId,
    context: Uint8Array = NO_CONTEXT,
    options?: CallOptions,
  ): Promise<ConfState> {
    return this.#change({ type: "add", id, context }, options);
  }

  addLearner(
    id: NodeId,
    context: Uint8Array = NO_CONTEXT,
    options?: CallOptions,
  ): Promise<ConfState> {
    return this.#change({ type: "add-learner", id, context }, options);
  }

  promoteMember(id: NodeId, options?: CallOptions): Promise<ConfState> {
    return this.#change({ type: "promote", id, context: NO_CONTEXT }, options);
  }

  demoteMember(id: NodeId, options?: CallOptions): Promise<ConfState> {
    return this.#change({ type: "demote", id, context: NO_CONTEXT }, options);
  }

  removeMember(id: NodeId, options?: CallOptions): Promise<ConfState> {
    return this.#change({ type: "remove", id, context: NO_CONTEXT }, options);
  }

  async replaceMember(
    old: NodeId,
    by: Pick<NewMember, "id"> & Partial<NewMember>,
    options?: CallOptions,
  ): Promise<ConfState> {
    checkType("the new member, { id },", by, "object");
    const { id, context = NO_CONTEXT } = by;
    return this.#change({ type: "replace", old, id, context }, options);
  }

  async transferLeadership(to?: NodeId): Promise<NodeId> {
    this.#checkRunning();
    if (to !== undefined) checkId("to", to);
    return transferLeadership(this.#replica, to);
  }

  async snapshot(options: ReadOptions = {}): Promise<LogPosition> {
    this.#checkRunning();
    checkCallOptions(options);
    const snapshot = await openFreshSnapshot(this.#replica, this.#store, options);
    await snapshot.close();
    return { index: snapshot.metadata.index, term: snapshot.metadata.term };
  }

  async *backup(options: ReadOptions = {}): AsyncGenerator<Uint8Array> {
    await this.read(options);
    const snapshot = await openFreshSnapshot(this.#replica, this.#store, options);
    try {
      for await (const block of encodeBackup(snapshot)) {
        checkCall(this.#replica, options);
        yield block;
      }
    } finally {
      await snapshot.close();
    }
  }

  status(): RaftNodeStatus {
    const replica = this.#replica;
    const { links, proposals, reads, applier, state, leadership, options } = replica;
    const { storage, snapshotsSending, stateCheck } = replica.diagnostics;
    const { tickMs, electionTicks, heartbeatTicks, preVote, checkQuorum } = options;
    const core = replica.core.status();
    const peers = core.peers.map((peer) => ({
      ...peer,
      recentlyActive: replica.inbox.isAlive(peer.id),
    }));
    return {
      id: core.id,
      groupId: replica.identity.record.groupId,
      state,
      leader: leadership.leader,
      settings: { tickMs, electionTicks, heartbeatTicks, preVote, checkQuorum },
      applied: applier.applied,
      core: { ...core, peers },
      connected: links.connected,
      pendingProposals: proposals.count,
      pendingProposalBytes: proposals.bytes,
      pendingReads: reads.count,
      applyQueueEntries: applier.queuedEntries,
      applyQueueBytes: applier.queuedBytes,
      storage,
      outboundBytes: links.queuedBytes,
      snapshotsSending,
      snapshotTransfers: options.recorder.transfers.inProgress,
      stateCheck,
      memberFormats: replica.formats.status,
    };
  }

  subscribe(listener: RaftNodeListener): () => void {
    checkType("listener", listener, "function");
    return this.#replica.events.subscribe(listener);
  }

  beforeStop(task: StopTask): () => void {
    checkType("task", task, "function");
    return this.#stopTasks.add(task);
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  #submit(data: Uint8Array, options: ReadOptions = {}): Promise<ProposalResult> {
    if (this.#replica.state !== "running") throw stoppedError(this.#replica.failure);
    const { signal, timeoutMs = LEADER_TIMEOUT_MS_DEFAULT } = options;
    const deadlineMs = this.#replica.options.clock.now() + timeoutMs;
    const applied = this.#replica.submissions.add(copyProposal(data), { deadlineMs, signal });
    this.#replica.schedule();
    return applied;
  }

  async #change(call: MemberCall, options: CallOptions = {}): Promise<ConfState> {
    this.#checkRunning();
    checkCallOptions(options);
    return this.#forwarder.run(checkedCall(call), options);
  }

  async #stop(): Promise<void> {
    // Before the transfer, so that the work is told to end before the next leader starts its own.
    this.#leaderWatch.end(stoppedError());
    const { clock } = this.#replica.options;
    const deadlineMs = clock.now() + STOP_TRANSFER_MS;
    const tasks = this.#stopTasks.run({ submit: async (data) => this.#submit(data) });
    if (tasks !== undefined) await tasks;
    const { leader } = this.#replica.leadership;
    if (leader === this.id && hasSuccessor(this.#replica)) {
      // The node stops whatever the result is.
      await transferLeadership(
        this.#replica,
        undefined,
        Math.max(0, deadlineMs - clock.now()),
      ).catch((error: unknown) => {
        this.#replica.options.logger.debug("could not transfer leadership", { error });
      });
    }
    await this.#close("stopped");
  }

  /**
   * Stops a removed node. First waits, for a limited time, until the other voters know of the
   * removal and the committed entries are applied.
   */
  async #leave(): Promise<void> {
    this.#leaderWatch.end(removedError());
    const { commits, applier, core, inbound, options } = this.#replica;
    const { clock, electionTicks, tickMs } = options;
    const isOver = this.#until(
      () => !commits.removalDetector.isUnconfirmed && !inbound.hasMemberRequest,
    );
    const isApplied = this.#until(() => applier.applied >= core.status().applied);
    await Promise.all([
      waitWithTimeout(clock, REMOVAL_GRACE_ELECTION_TIMEOUTS * electionTicks * tickMs, isOver),
      waitWithTimeout(clock, STOP_APPLY_MS, isApplied),
    ]);
    await this.#close("removed");
  }

  /**
   * Resolves when the condition holds or the replica has stopped. Checks at the end of each
   * main-loop iteration.
   */
  async #until(condition: () => boolean): Promise<void> {
    do await this.#replica.turn();
    while (this.#replica.state === "running" && !condition());
  }

  async #close(state: "removed" | "stopped" | "failed"): Promise<void> {
    const replica = this.#replica;
    replica.halt(state);
    this.#leaderWatch.end(stoppedError(replica.failure));
    const { clock, logger } = replica.options;
    const closing = this.#closeTransport();
    // A hanging state machine or peer must not prevent the stop.
    await waitWithTimeout(clock, STOP_APPLY_MS, replica.settle());
    replica.proposals.stop();
    replica.submissions.stop();
    await waitWithTimeout(clock, STOP_CLOSE_MS, replica.links.close());
    replica.links.destroy();
    await waitWithTimeout(clock, STOP_CLOSE_MS, closing);
    // Everything that was acknowledged is already durable, so the caller need not know of an error.
    const storeClosing = (async () => this.#store.close())().catch((error: unknown) => {
      logger.warn("closing the store failed", { error });
    });
    if (await waitWithTimeout(clock, STOP_STORE_MS, storeClosing)) return;
    logger.warn("the disk does not respond; the store stays locked until it does");
  }

  async #closeTransport(): Promise<void> {
    try {
      await this.#transport.close?.();
    } catch (error) {
      this.#replica.options.logger.warn("closing the transport failed", { error });
    }
  }

  #checkRunning(): void {
    if (this.#replica.commits.removalDetector.isRemoved) throw removedError();
    if (this.#stopping === undefined && this.#replica.state === "running") return;
    throw stoppedError(this.#replica.failure);
  }
}

function copyProposal(data: Uint8Array): Uint8Array {
  return copyBytes("a proposal", data, 1, PROPOSAL_BYTES_MAX);
}
