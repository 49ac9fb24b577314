import type { ChangeEvent, Node, SwarmStore, Transaction } from "@waggle/swarm-state";
import { LEASE_RENEWAL_MS } from "@waggle/swarm-state/internal";
import { type Clock, yieldToEventLoop } from "../clock.ts";
import { ControlError } from "../errors.ts";
import { markReady, type SessionObserver } from "../dispatcher/leader-service.ts";
import type {
  LateSessions,
  SessionClosed,
  SessionOpened,
  SessionsAnnounced,
} from "../dispatcher/leader-port.ts";
import { deepEqual } from "../internal/deep-equal.ts";
import { silentLogger, type Logger } from "../logger.ts";
import { wasShutDown } from "../planner/causes.ts";
import { servesBehindBrokenLink } from "../rules/failover.ts";
import { ReplacementRateLimiter } from "./replacement-rate-limiter.ts";
import { decideNodeLiveness, type NodeFacts, type LivenessDecision } from "./decide.ts";
import { replacementsLeft } from "./failures.ts";
import type { GossipPort } from "../ports/gossip.ts";
import {
  NODES_PER_SLICE_MAX,
  PROBE_AFTER_SILENCE_MS,
  SHORT_STALLS_DELAY_MS_MAX,
} from "./limits.ts";
import { NodeRecord } from "./node-record.ts";
import { accusersOf, addAccusers, currentSuspicion } from "./outage.ts";
import {
  resolveLivenessOptions,
  scaleTimeouts,
  withSwarmSettings,
  type LivenessOptions,
} from "./options.ts";
import { LeaderHealth } from "./leader-health.ts";
import { PortProbes } from "./port-probes.ts";
import {
  isBackInReach,
  OUT_OF_REACH_MESSAGE,
  outOfReachAtMs,
  RECOVERING_MESSAGE,
} from "./reachability.ts";
import { SwarmRecovery } from "./recovery.ts";
import { isManager, SessionOwners } from "./session-owners.ts";
import { WriteQueue } from "./write-queue.ts";

/** Options of {@link createNodeMonitor}. */
export interface NodeMonitorOptions {
  readonly store: SwarmStore;
  readonly clock: Clock;
  readonly gossip: GossipPort;
  readonly options?: Partial<LivenessOptions>;
  /**
   * Whether a manager has just responded to the leader in Raft. Default: only gossip shows that a
   * silent manager is lost.
   */
  readonly isInContact?: (managerId: string) => boolean;
  /** Default: no logging. */
  readonly logger?: Logger;
}

/**
 * Marks failed nodes as down. Runs only on the leader. The leader service reports sessions to it,
 * and marks nodes ready.
 */
export interface NodeMonitor extends SessionObserver {
  sessionsLate(report: LateSessions): void;
  /** Whether so many nodes reconnect or answer late that silent ones get more time. */
  isRecovering(): boolean;
  /** Call it when this manager becomes the leader. Knowledge from an earlier term is dropped. */
  start(): void;
  /** Call it when this manager is no longer the leader. */
  stop(): void;
}

/**
 * Creates a node monitor, which is idle until `start`.
 * @throws ControlError `invalid-argument` for invalid options.
 */
export function createNodeMonitor(options: NodeMonitorOptions): NodeMonitor {
  return new Monitor(options);
}

type DownDecision = Extract<LivenessDecision, { type: "down" }>;

class Monitor implements NodeMonitor {
  readonly #store: SwarmStore;
  readonly #clock: Clock;
  readonly #gossip: GossipPort;
  readonly #options: LivenessOptions;
  readonly #leaderHealth: LeaderHealth;
  readonly #rateLimiter: ReplacementRateLimiter;
  readonly #records = new Map<string, NodeRecord>();
  readonly #sessionOwners: SessionOwners;
  readonly #recovery: SwarmRecovery;
  readonly #ports: PortProbes;
  readonly #writes: WriteQueue;
  /** Nodes that wait for their check, because there were too many for one event-loop iteration. */
  readonly #uncheckedIds = new Set<string>();
  /** `#options` with the settings of the swarm. */
  #times: LivenessOptions;
  #leadingSinceMs = 0;
  #unsubscribe: (() => void) | undefined;

  constructor(given: NodeMonitorOptions) {
    const { store, clock, gossip, options, isInContact, logger = silentLogger } = given;
    this.#store = store;
    this.#clock = clock;
    this.#gossip = gossip;
    this.#options = resolveLivenessOptions(options);
    this.#times = this.#options;
    this.#leaderHealth = new LeaderHealth(clock, gossip, this.#options);
    this.#rateLimiter = new ReplacementRateLimiter({
      store,
      clock,
      logger,
      leaderHealth: this.#leaderHealth,
      swarmSize: () => this.#records.size,
    });
    const records = this.#records;
    const onChanged = (nodeIds: readonly string[]): void => void this.#checkInSlices(nodeIds);
    this.#sessionOwners = new SessionOwners({ clock, gossip, records, isInContact, onChanged });
    this.#recovery = new SwarmRecovery(clock, records, onChanged);
    this.#ports = new PortProbes({
      ...{ clock, gossip, records },
      isRecovering: () => this.isRecovering(),
      hasSessionsOfOthers: (nodeId) => this.#sessionOwners.has(nodeId),
      onChanged: (nodeId) => {
        this.#sessionOwners.review(nodeId);
        this.#check(nodeId);
      },
    });
    const isLeading = (): boolean => this.#unsubscribe !== undefined;
    const write = this.#markAll.bind(this);
    this.#writes = new WriteQueue({ store, clock, logger, isLeading, write });
  }

  start(): void {
    if (this.#unsubscribe !== undefined) return;
    this.#leadingSinceMs = this.#clock.now();
    const fromStore = this.#store.subscribe((event) => this.#onEvent(event));
    const fromGossip = this.#gossip.subscribe((nodeId) => this.#onGossip(nodeId));
    this.#unsubscribe = () => {
      fromStore();
      fromGossip();
    };
    this.#checkAll();
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
    this.#writes.clear();
    for (const record of this.#records.values()) record.cancelTimer();
    this.#rateLimiter.stop();
    this.#records.clear();
    this.#sessionOwners.stop();
    this.#recovery.stop();
    this.#uncheckedIds.clear();
  }

  isRecovering(): boolean {
    return this.#recovery.isRecovering;
  }

  sessionOpened(session: Pick<SessionOpened, "managerId" | "nodeId" | "sessionId">): void {
    this.#requireLeading();
    this.#requireManager(session.managerId);
    if (this.#open(session.managerId, session)) this.#check(session.nodeId, { isOpening: true });
  }

  sessionClosed({ nodeId, sessionId, reason, silentMs = Infinity }: SessionClosed): void {
    this.#requireLeading();
    this.#sessionOwners.ended(sessionId);
    if (this.#store.view().get("node", nodeId) === undefined) return;
    const nowMs = this.#clock.now();
    this.#recordOf(nodeId).closed(sessionId, reason, nowMs, nowMs - silentMs);
    if (reason === "lost") this.#gossip.probeNow(nodeId);
    this.#check(nodeId);
  }

  sessionsAnnounced({ managerId, sessions }: Omit<SessionsAnnounced, "stateVersion">): void {
    this.#requireLeading();
    this.#requireManager(managerId);
    this.#sessionOwners.add(managerId);
    this.#sessionOwners.closeAll(managerId, new Set(sessions.map(({ sessionId }) => sessionId)));
    const opened = sessions.filter((session) => this.#open(managerId, session));
    void this.#checkInSlices(opened.map(({ nodeId }) => nodeId));
  }

  sessionsLate({ managerId, sessions }: LateSessions): void {
    this.#requireLeading();
    this.#requireManager(managerId);
    this.#sessionOwners.heard(managerId);
    for (const { nodeId, sessionId, silentMs } of sessions) {
      if (this.#records.get(nodeId)?.late(sessionId, silentMs) === true) {
        this.#recovery.answeredLate(nodeId);
      }
      // In a large swarm, the verdict of gossip may take longer than the silence. During a
      // recovery, the probe would cause a suspicion, whose refutation is news for all nodes.
      if (silentMs < PROBE_AFTER_SILENCE_MS || this.isRecovering()) continue;
      if (this.#gossip.stateOf(nodeId) === "alive") this.#gossip.probeNow(nodeId);
    }
    void this.#checkInSlices(sessions.map(({ nodeId }) => nodeId));
  }

  /** Records an open session. Returns whether the node exists. */
  #open(managerId: string, { nodeId, sessionId }: SessionsAnnounced["sessions"][number]): boolean {
    if (this.#store.view().get("node", nodeId) === undefined) return false;
    this.#sessionOwners.add(managerId);
    this.#recordOf(nodeId).opened(sessionId, managerId, this.#clock.now());
    return true;
  }

  #requireLeading(): void {
    if (this.#unsubscribe === undefined) {
      throw new ControlError("no-leader", "this manager is not the leader");
    }
  }

  /** Refuses late reports of a former manager: it would never report the end of these sessions. */
  #requireManager(nodeId: string): void {
    if (isManager(this.#store.view().get("node", nodeId))) return;
    throw new ControlError("unavailable", `node ${nodeId} is not a manager`);
  }

  /**
   * Closes the sessions of managers that were demoted or removed, since they may not be able to
   * report it themselves.
   */
  #closeFormerManagerSessions(managerIds: Iterable<string>): void {
    const view = this.#store.view();
    for (const managerId of managerIds) {
      if (!isManager(view.get("node", managerId))) this.#sessionOwners.remove(managerId);
    }
  }

  #onGossip(nodeId: string): void {
    const state = this.#gossip.stateOf(nodeId);
    const node = this.#store.view().get("node", nodeId);
    if (node === undefined) return;
    this.#recordOf(nodeId).heard(state, this.#clock.now());
    this.#sessionOwners.review(nodeId);
    this.#check(nodeId);
    // A node is usually down before gossip declares it dead. Add the accusing nodes to its stored
    // outage now.
    if (state === "dead" && node.status.state === "down") this.#writes.add(nodeId);
  }

  #onEvent({ changes, restored }: ChangeEvent): void {
    if (restored) {
      this.#closeFormerManagerSessions(this.#sessionOwners.ids());
      this.#checkAll();
      return;
    }
    for (const { type, object } of changes) {
      if (object.kind === "cluster" && this.#hasNewSettings()) this.#checkAll();
      if (object.kind !== "node") continue;
      if (this.#sessionOwners.has(object.id)) this.#closeFormerManagerSessions([object.id]);
      if (type === "delete") this.#forget(object.id);
      else this.#check(object.id);
    }
  }

  #hasNewSettings(): boolean {
    return !deepEqual(this.#times, withSwarmSettings(this.#options, this.#store.view()));
  }

  #checkAll(): void {
    const view = this.#store.view();
    this.#times = withSwarmSettings(this.#options, view);
    for (const nodeId of [...this.#records.keys()]) {
      if (view.get("node", nodeId) === undefined) this.#forget(nodeId);
    }
    void this.#checkInSlices(Array.from(view.list("node"), ({ id }) => id));
  }

  /** Checks nodes in time slices. Starts immediately, unless earlier nodes are still queued. */
  async #checkInSlices(nodeIds: readonly string[]): Promise<void> {
    const isRunning = this.#uncheckedIds.size > 0;
    for (const id of nodeIds) this.#uncheckedIds.add(id);
    if (isRunning) return;
    let count = 0;
    for (const id of this.#uncheckedIds) {
      this.#uncheckedIds.delete(id);
      this.#check(id);
      if (++count % NODES_PER_SLICE_MAX === 0) await yieldToEventLoop(this.#clock);
    }
  }

  #forget(nodeId: string): void {
    this.#records.get(nodeId)?.cancelTimer();
    this.#records.delete(nodeId);
    this.#recovery.note(nodeId, undefined);
    this.#rateLimiter.stored(nodeId, undefined);
  }

  #recordOf(nodeId: string): NodeRecord {
    const create = () => new NodeRecord(this.#gossip.stateOf(nodeId), this.#leadingSinceMs);
    return this.#records.getOrInsertComputed(nodeId, create);
  }

  #factsOf(node: Node): NodeFacts {
    const facts = this.#recordOf(node.id).facts(node, this.#leadingSinceMs, this.#sessionOwners);
    return this.#ports.isSupported ? facts : { ...facts, heardAtMs: undefined };
  }

  #decide(node: Node, facts: NodeFacts): LivenessDecision {
    const nowMs = this.#clock.now();
    const times = scaleTimeouts(this.#times, this.#gossip.slowdown?.(node.id) ?? 1);
    const verdict = decideNodeLiveness(facts, nowMs, times);
    // Without a goodbye or a closed port, the news that it has left may be stale.
    const hasEnded = facts.bye || facts.heardAtMs === undefined;
    if (verdict.type === "keep" || (wasShutDown(verdict) && hasEnded)) return verdict;
    if (servesBehindBrokenLink(this.#store.view(), node.id)) {
      return { type: "keep", wakeAtMs: nowMs + LEASE_RENEWAL_MS };
    }
    const record = this.#recordOf(node.id);
    const sinceMs = (record.overdueSinceMs ??= nowMs);
    let wakeAtMs = this.#recovery.postpone(node.id, facts, sinceMs);
    if (wakeAtMs <= nowMs) {
      // A recovery has allowed for short stalls already.
      const deadlineMs = this.isRecovering() ? nowMs : sinceMs + SHORT_STALLS_DELAY_MS_MAX;
      wakeAtMs = this.#leaderHealth.unreliableUntilMs(facts, deadlineMs);
    }
    return wakeAtMs > nowMs ? { type: "keep", wakeAtMs } : verdict;
  }

  /**
   * Reevaluates a node's liveness. With `isOpening`, the leader service marks the node as ready,
   * together with its new description.
   */
  #check(nodeId: string, { isOpening = false } = {}): void {
    const node = this.#store.view().get("node", nodeId);
    if (node === undefined) return;
    this.#recordOf(nodeId).stored(node);
    this.#rateLimiter.stored(nodeId, node);
    const facts = this.#factsOf(node);
    void this.#ports.update(nodeId, facts);
    this.#recovery.note(nodeId, facts);
    const next = this.#plan(node, facts);
    if (next !== undefined && !(next === "ready" && isOpening)) this.#writes.add(nodeId);
  }

  /** Returns the change of the node's state that is due, and sets the timer for the next one. */
  #plan(node: Node, facts: NodeFacts): DownDecision | "unknown" | "ready" | undefined {
    const record = this.#recordOf(node.id);
    record.cancelTimer();
    const verdict = this.#decide(node, facts);
    if (verdict.type === "down") return verdict;
    const unknownAtMs = outOfReachAtMs(facts, this.#recovery.spares(node.id, facts));
    if (unknownAtMs <= this.#clock.now()) return "unknown";
    const atMs = Math.min(unknownAtMs, verdict.wakeAtMs ?? Infinity);
    if (atMs < Infinity) {
      record.cancelTimer = this.#leaderHealth.setTimerAt(atMs, () => this.#check(node.id));
    }
    if (isBackInReach(facts)) return "ready";
    // The stored message tells `explain` why the node keeps its tasks.
    const isPostponed = record.overdueSinceMs !== undefined && this.isRecovering();
    return isPostponed && node.status.message === OUT_OF_REACH_MESSAGE ? "unknown" : undefined;
  }

  #markAll(tx: Transaction, nodeIds: readonly string[]): void {
    if (this.#unsubscribe === undefined) return;
    let left: number | undefined;
    const mayReplace = (): boolean => {
      left ??= replacementsLeft(tx, (node) => this.#factsOf(node));
      return left-- > 0;
    };
    for (const id of nodeIds) this.#mark(tx, id, mayReplace);
  }

  #mark(tx: Transaction, nodeId: string, mayReplace: () => boolean): void {
    const node = tx.get("node", nodeId);
    if (node === undefined) return;
    const accusers = accusersOf(currentSuspicion(this.#gossip, nodeId));
    if (node.status.state === "down") {
      addAccusers(tx, node, accusers);
      return;
    }
    // Decide again: the node may have come back in the meantime.
    const verdict = this.#plan(node, this.#factsOf(node));
    if (verdict === "ready") markReady(tx, nodeId);
    if (verdict === "unknown") {
      const message = this.isRecovering() ? RECOVERING_MESSAGE : OUT_OF_REACH_MESSAGE;
      tx.update({ ...node, status: { ...node.status, state: verdict, message } });
    }
    if (typeof verdict !== "object") return;
    const { message } = verdict;
    if (verdict.isRestart === true) {
      tx.update({ ...node, status: { ...node.status, state: "disconnected", message } });
      return;
    }
    const outage = {
      atMs: tx.nowMs,
      message,
      sessionLostAtMs: this.#factsOf(node).sessionLostAtMs,
      ...accusers,
      ...(!wasShutDown({ message }) && !mayReplace() && { isHeld: true }),
    };
    tx.update({ ...node, status: { ...node.status, state: "down", message }, outage });
  }
}
