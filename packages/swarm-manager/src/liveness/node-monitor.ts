import type { ChangeEvent, Node, SwarmStore, Transaction } from "@waggle/swarm-state";
import { type Clock, nextTurn } from "../clock.ts";
import { ControlError } from "../errors.ts";
import type { SessionObserver } from "../dispatcher/leader-service.ts";
import type {
  LateSessions,
  SessionClosed,
  SessionOpened,
  SessionsAnnounced,
} from "../dispatcher/leader-port.ts";
import { deepEqual } from "../internal/deep-equal.ts";
import { getOrInsert } from "../internal/maps.ts";
import { writeHalved } from "../internal/write-halved.ts";
import { silentLogger, type Logger } from "../logger.ts";
import { ifStorable, wasShutDown } from "../planner/causes.ts";
import { Brake } from "./brake.ts";
import { decideNodeLiveness, type NodeFacts, type Verdict } from "./decide.ts";
import { isOverloaded, replacementsLeft } from "./failures.ts";
import type { GossipPort, Suspicion } from "../ports/gossip.ts";
import {
  NODES_PER_TURN_MAX,
  NODES_PER_TRANSACTION_MAX,
  PROBE_AFTER_SILENCE_MS,
  WRITE_RETRY_DELAY_MS,
} from "./limits.ts";
import { NodeRecord } from "./node-record.ts";
import { accusersOf } from "./outage.ts";
import {
  resolveLivenessOptions,
  slowedDown,
  withSwarmSettings,
  type LivenessOptions,
} from "./options.ts";
import { OwnTrouble } from "./own-trouble.ts";
import { SessionHolders } from "./session-holders.ts";

/** Options of {@link createNodeMonitor}. */
export interface NodeMonitorOptions {
  readonly store: SwarmStore;
  readonly clock: Clock;
  readonly gossip: GossipPort;
  readonly options?: Partial<LivenessOptions>;
  /** Default: no logging. */
  readonly logger?: Logger;
}

/**
 * Marks failed nodes as down. Runs only on the leader. The leader service reports sessions to it, and marks nodes
 * ready.
 * @sealed
 */
export interface NodeMonitor extends SessionObserver {
  sessionsLate(report: LateSessions): void;
  /** Call it when this manager becomes the leader. Knowledge from an earlier term is dropped. */
  start(): void;
  /** Call it when this manager is no longer the leader. */
  stop(): void;
}

/** @throws ControlError `invalid-argument` for invalid options. */
export function createNodeMonitor(options: NodeMonitorOptions): NodeMonitor {
  return new Monitor(options);
}

/** Whether the node is a manager: a member of the Raft group, or about to be recorded as one. */
function isManager(node: Node | undefined): boolean {
  return node !== undefined && (node.manager !== undefined || node.spec.role === "manager");
}

class Monitor implements NodeMonitor {
  readonly #store: SwarmStore;
  readonly #clock: Clock;
  readonly #gossip: GossipPort;
  readonly #options: LivenessOptions;
  readonly #logger: Logger;
  readonly #trouble: OwnTrouble;
  readonly #brake: Brake;
  readonly #records = new Map<string, NodeRecord>();
  readonly #holders: SessionHolders;
  /** Nodes that are down or restart, but are not stored as such yet. */
  readonly #downIds = new Set<string>();
  /** Nodes that wait for their check, because there were too many for one turn of the event loop. */
  readonly #uncheckedIds = new Set<string>();
  /** `#options` with the settings of the swarm. */
  #times: LivenessOptions;
  #leadingSinceMs = 0;
  #unsubscribe: (() => void) | undefined;
  #cancelRetry: () => void = () => undefined;
  #writing = false;

  constructor({ store, clock, gossip, options, logger = silentLogger }: NodeMonitorOptions) {
    this.#store = store;
    this.#clock = clock;
    this.#gossip = gossip;
    this.#options = resolveLivenessOptions(options);
    this.#times = this.#options;
    this.#logger = logger;
    this.#trouble = new OwnTrouble(clock, gossip, this.#options);
    this.#brake = new Brake({
      store,
      clock,
      logger,
      trouble: this.#trouble,
      isOverloaded: () => isOverloaded(this.#records, clock.now()),
      swarmSize: () => this.#records.size,
    });
    this.#holders = new SessionHolders({
      clock,
      gossip,
      records: this.#records,
      onChanged: (nodeIds) => void this.#checkInTurns(nodeIds),
    });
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
    this.#cancelRetry();
    this.#cancelRetry = () => undefined;
    for (const record of this.#records.values()) record.cancelTimer();
    this.#brake.stop();
    this.#records.clear();
    this.#holders.stop();
    this.#downIds.clear();
    this.#uncheckedIds.clear();
  }

  sessionOpened(session: Pick<SessionOpened, "managerId" | "nodeId" | "sessionId">): void {
    this.#requireLeading();
    this.#requireManager(session.managerId);
    if (this.#open(session.managerId, session)) this.#check(session.nodeId);
  }

  sessionClosed({ nodeId, sessionId, reason, silentMs = Infinity }: SessionClosed): void {
    this.#requireLeading();
    this.#holders.ended(sessionId);
    if (this.#store.view().get("node", nodeId) === undefined) return;
    const nowMs = this.#clock.now();
    this.#recordOf(nodeId).closed(sessionId, reason, nowMs, nowMs - silentMs);
    if (reason === "lost") this.#gossip.probeNow(nodeId);
    this.#check(nodeId);
  }

  sessionsAnnounced({ managerId, sessions }: SessionsAnnounced): void {
    this.#requireLeading();
    this.#requireManager(managerId);
    this.#holders.add(managerId);
    this.#holders.closeAll(managerId, new Set(sessions.map(({ sessionId }) => sessionId)));
    const opened = sessions.filter((session) => this.#open(managerId, session));
    void this.#checkInTurns(opened.map(({ nodeId }) => nodeId));
  }

  sessionsLate({ managerId, sessions }: LateSessions): void {
    this.#requireLeading();
    this.#requireManager(managerId);
    this.#holders.heard(managerId);
    for (const { nodeId, sessionId, silentMs } of sessions) {
      this.#records.get(nodeId)?.late(sessionId, silentMs, this.#clock.now());
      // In a large swarm, the verdict of gossip may take longer than the silence.
      if (silentMs >= PROBE_AFTER_SILENCE_MS && this.#gossip.stateOf(nodeId) === "alive")
        this.#gossip.probeNow(nodeId);
    }
    void this.#checkInTurns(sessions.map(({ nodeId }) => nodeId));
  }

  /** Returns whether the node exists. */
  #open(managerId: string, { nodeId, sessionId }: SessionsAnnounced["sessions"][number]): boolean {
    if (this.#store.view().get("node", nodeId) === undefined) return false;
    this.#holders.add(managerId);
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
   * Closes the sessions of managers that were demoted or removed, since they may not be able to report it themselves.
   */
  #closeAtFormer(managerIds: Iterable<string>): void {
    const view = this.#store.view();
    for (const managerId of managerIds)
      if (!isManager(view.get("node", managerId))) this.#holders.remove(managerId);
  }

  #onGossip(nodeId: string): void {
    const state = this.#gossip.stateOf(nodeId);
    const node = this.#store.view().get("node", nodeId);
    if (node === undefined) return;
    this.#recordOf(nodeId).heard(state, this.#clock.now());
    this.#holders.review(nodeId);
    this.#check(nodeId);
    // A node is usually down before gossip declares it dead. Then its outage is completed.
    if (state !== "dead" || node.status.state !== "down") return;
    this.#downIds.add(nodeId);
    void this.#writeDown();
  }

  #onEvent({ changes, restored }: ChangeEvent): void {
    if (restored) {
      this.#closeAtFormer(this.#holders.ids());
      this.#checkAll();
      return;
    }
    for (const { type, object } of changes) {
      if (object.kind === "cluster" && this.#hasNewSettings()) this.#checkAll();
      if (object.kind !== "node") continue;
      if (this.#holders.has(object.id)) this.#closeAtFormer([object.id]);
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
    void this.#checkInTurns(Array.from(view.list("node"), ({ id }) => id));
  }

  /** Begins at once, unless earlier nodes still wait. */
  async #checkInTurns(nodeIds: readonly string[]): Promise<void> {
    const isRunning = this.#uncheckedIds.size > 0;
    for (const id of nodeIds) this.#uncheckedIds.add(id);
    if (isRunning) return;
    let count = 0;
    for (const id of this.#uncheckedIds) {
      this.#uncheckedIds.delete(id);
      this.#check(id);
      if (++count % NODES_PER_TURN_MAX === 0) await nextTurn(this.#clock);
    }
  }

  #forget(nodeId: string): void {
    this.#records.get(nodeId)?.cancelTimer();
    this.#records.delete(nodeId);
    this.#downIds.delete(nodeId);
    this.#brake.stored(nodeId, undefined);
  }

  #recordOf(nodeId: string): NodeRecord {
    const create = () => new NodeRecord(this.#gossip.stateOf(nodeId), this.#leadingSinceMs);
    return getOrInsert(this.#records, nodeId, create);
  }

  #factsOf(node: Node): NodeFacts {
    const facts = this.#recordOf(node.id).facts(node, this.#leadingSinceMs, (id) =>
      this.#holders.isReporting(id),
    );
    return this.#gossip.isPortClosed === undefined ? { ...facts, heardAtMs: undefined } : facts;
  }

  #decide(node: Node): Verdict {
    const facts = this.#factsOf(node);
    const times = slowedDown(this.#times, this.#gossip.slowdown?.(node.id) ?? 1);
    const verdict = decideNodeLiveness(facts, this.#clock.now(), times);
    if (verdict.type === "keep" || wasShutDown(verdict)) return verdict;
    const wakeAtMs = this.#trouble.doubtsUntilMs(facts);
    return wakeAtMs > this.#clock.now() ? { type: "keep", wakeAtMs } : verdict;
  }

  #check(nodeId: string): void {
    const node = this.#store.view().get("node", nodeId);
    if (node === undefined) return;
    this.#recordOf(nodeId).stored(node);
    this.#brake.stored(nodeId, node);
    if (node.status.state === "ready") void this.#askPort(nodeId);
    const verdict = this.#decide(node);
    this.#wake(nodeId, verdict.type === "keep" ? verdict.wakeAtMs : undefined);
    if (verdict.type === "keep") return;
    this.#downIds.add(nodeId);
    void this.#writeDown();
  }

  /** Finds out whether the process of a missing node has ended. A manager may have its session with itself, and nothing reports that end. */
  async #askPort(nodeId: string): Promise<void> {
    const record = this.#recordOf(nodeId);
    if (record.port !== "unknown" || (record.hasSession && !this.#holders.has(nodeId))) return;
    if (this.#gossip.stateOf(nodeId) === "alive") return;
    record.port = "asked";
    const isClosed = (await this.#gossip.isPortClosed?.(nodeId)) === true;
    // The node may have returned meanwhile, or this leadership has ended.
    if (this.#records.get(nodeId)?.port !== "asked") return;
    record.port = isClosed ? "closed" : "unknown";
    if (!isClosed) return;
    this.#holders.review(nodeId);
    this.#check(nodeId);
  }

  #wake(nodeId: string, atMs: number | undefined): void {
    const record = this.#recordOf(nodeId);
    record.cancelTimer();
    if (atMs !== undefined)
      record.cancelTimer = this.#trouble.setTimerAt(atMs, () => this.#check(nodeId));
  }

  /** Nodes that fail during one transaction are written together in the next. */
  async #writeDown(): Promise<void> {
    if (this.#writing) return;
    this.#writing = true;
    this.#cancelRetry();
    while (this.#unsubscribe !== undefined && this.#downIds.size > 0) {
      const nodeIds = [...this.#downIds].slice(0, NODES_PER_TRANSACTION_MAX);
      for (const id of nodeIds) this.#downIds.delete(id);
      try {
        await writeHalved(nodeIds, (part) =>
          this.#store.update((tx) => this.#markAllDown(tx, part)),
        );
      } catch (error) {
        for (const id of nodeIds) this.#downIds.add(id);
        this.#logger.warn(
          { error, nodes: nodeIds.length },
          "could not mark nodes as down; trying again",
        );
        this.#retryLater();
        break;
      }
    }
    this.#writing = false;
  }

  #markAllDown(tx: Transaction, nodeIds: readonly string[]): void {
    let left = replacementsLeft(tx, (node) => this.#factsOf(node));
    const holdsSilent = isOverloaded(this.#records, this.#clock.now());
    const mayReplace = (nodeId: string): boolean =>
      (!holdsSilent || this.#recordOf(nodeId).port === "closed") && left-- > 0;
    for (const id of nodeIds) this.#markDown(tx, id, mayReplace);
  }

  #markDown(tx: Transaction, nodeId: string, mayReplace: (nodeId: string) => boolean): void {
    const node = tx.get("node", nodeId);
    if (node === undefined) return;
    const accusers = accusersOf(this.#currentSuspicion(nodeId));
    if (node.status.state === "down" && node.outage !== undefined) {
      if (node.outage.declaredBy === undefined && accusers.declaredBy !== undefined)
        tx.update({ ...node, outage: { ...node.outage, ...accusers } });
      return;
    }
    // Decide again: the node may have come back in the meantime.
    const verdict = this.#decide(node);
    if (verdict.type === "keep") {
      if (verdict.wakeAtMs !== undefined) this.#wake(nodeId, verdict.wakeAtMs);
      return;
    }
    const { message } = verdict;
    if (verdict.isRestart === true) {
      tx.update({ ...node, status: { ...node.status, state: "disconnected", message } });
      return;
    }
    const outage = ifStorable(tx, {
      atMs: tx.nowMs,
      message,
      sessionLostAtMs: this.#factsOf(node).sessionLostAtMs,
      ...accusers,
      ...(!wasShutDown({ message }) && !mayReplace(nodeId) && { isHeld: true }),
    });
    tx.update({ ...node, status: { ...node.status, state: "down", message }, outage });
  }

  /** Gossip also remembers suspicions of earlier outages. */
  #currentSuspicion(nodeId: string): Suspicion | undefined {
    const state = this.#gossip.stateOf(nodeId);
    return state === "suspect" || state === "dead" ? this.#gossip.suspicionOf?.(nodeId) : undefined;
  }

  #retryLater(): void {
    if (this.#unsubscribe === undefined) return;
    this.#cancelRetry = this.#clock.setTimer(WRITE_RETRY_DELAY_MS, () => void this.#writeDown());
  }
}
