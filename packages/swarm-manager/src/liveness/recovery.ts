import type { Clock } from "../clock.ts";
import type { NodeFacts } from "./decide.ts";
import {
  AWAITED_NODES_MIN,
  HOLD_MS,
  RECOVERY_DELAY_MS_MAX,
  RECOVERY_WINDOW_MS,
  SLOW_NODES_MIN,
} from "./limits.ts";
import type { NodeRecord } from "./node-record.ts";

/** How often the leader looks for signs of life of a node whose verdict it postpones. */
const RECHECK_MS = 10_000;

/**
 * Tracks whether the swarm is recovering: many nodes are alive, but have no working session, or
 * have just answered late. A silent node is then probably waiting for CPU time, and replacing its
 * tasks would add load.
 */
export class SwarmRecovery {
  readonly #clock: Clock;
  readonly #records: ReadonlyMap<string, NodeRecord>;
  readonly #onEnded: (nodeIds: readonly string[]) => void;
  /** Nodes without a working session that may be alive. */
  readonly #awaited = new Set<string>();
  /** Each node counts as progress only once, so one that comes and goes prolongs nothing. */
  readonly #arrived = new Set<string>();
  /** When nodes last answered late, oldest first. */
  readonly #answeredLateAtMs = new Map<string, number>();
  /** Absent unless many nodes are awaited. */
  #awaitedUntilMs: number | undefined;
  #slowUntilMs = -Infinity;

  constructor(
    clock: Clock,
    records: ReadonlyMap<string, NodeRecord>,
    onEnded: (nodeIds: readonly string[]) => void,
  ) {
    this.#clock = clock;
    this.#records = records;
    this.#onEnded = onEnded;
  }

  get isRecovering(): boolean {
    return this.#endsAtMs() > this.#clock.now();
  }

  /** Updates a node's entry. Call it on every change, with `undefined` for a removed one. */
  note(nodeId: string, facts: NodeFacts | undefined): void {
    const nowMs = this.#clock.now();
    const port = this.#records.get(nodeId)?.port.state;
    if (facts !== undefined && isAwaited(facts, port)) this.#awaited.add(nodeId);
    else if (this.#awaited.delete(nodeId) && facts !== undefined && hasWorkingSession(facts)) {
      this.#arrive(nodeId);
    }
    const { size } = this.#awaited;
    if (this.#areMany(size, AWAITED_NODES_MIN)) this.#awaitedUntilMs ??= nowMs + RECOVERY_WINDOW_MS;
    else if (this.#awaitedUntilMs !== undefined && (size === 0 || this.#awaitedUntilMs <= nowMs)) {
      this.#stopAwaiting();
      this.#onEnded([...this.#records.keys()]);
    }
  }

  /** Call it when a late session has answered. */
  answeredLate(nodeId: string): void {
    const nowMs = this.#clock.now();
    const answers = this.#answeredLateAtMs;
    answers.delete(nodeId);
    answers.set(nodeId, nowMs);
    for (const [id, atMs] of answers) {
      if (nowMs - atMs < RECOVERY_WINDOW_MS) break;
      answers.delete(id);
    }
    if (this.#areMany(answers.size, SLOW_NODES_MIN)) this.#slowUntilMs = nowMs + RECOVERY_WINDOW_MS;
  }

  /** Whether a node gets more time, because the swarm is recovering and the node seems to run. */
  spares(nodeId: string, { gossip }: NodeFacts): boolean {
    const port = this.#records.get(nodeId)?.port;
    if (!this.isRecovering || port === undefined || port.state === "closed") return false;
    if (port.state === "open" || (port.state === "unknown" && port.isPending)) return true;
    return gossip === "alive" || gossip === "unknown";
  }

  /**
   * Until when a node that would be down since `overdueSinceMs` is not marked so. Check it again
   * then. Other nodes cannot extend its deadline.
   */
  postpone(nodeId: string, facts: NodeFacts, overdueSinceMs: number): number {
    const nowMs = this.#clock.now();
    const record = this.#records.get(nodeId);
    if (record === undefined || record.port.state === "closed") return nowMs;
    const latestMs = overdueSinceMs + RECOVERY_DELAY_MS_MAX;
    if (this.spares(nodeId, facts)) record.seemedAliveAtMs = Math.min(nowMs, latestMs);
    const lifelessMs = (record.seemedAliveAtMs ?? overdueSinceMs) + HOLD_MS;
    return Math.min(this.#endsAtMs(), latestMs, lifelessMs, nowMs + RECHECK_MS);
  }

  stop(): void {
    this.#awaited.clear();
    this.#answeredLateAtMs.clear();
    this.#slowUntilMs = -Infinity;
    this.#stopAwaiting();
  }

  /**
   * The threshold grows with the swarm, in which some nodes are always late. A fixed share would
   * miss an overload that reaches the nodes one after the other.
   */
  #areMany(count: number, least: number): boolean {
    return count >= Math.max(least, Math.floor(Math.sqrt(this.#records.size) / 2));
  }

  #arrive(nodeId: string): void {
    if (this.#awaitedUntilMs === undefined || this.#arrived.has(nodeId)) return;
    this.#arrived.add(nodeId);
    this.#awaitedUntilMs = this.#clock.now() + RECOVERY_WINDOW_MS;
  }

  #endsAtMs(): number {
    return Math.max(this.#awaitedUntilMs ?? -Infinity, this.#slowUntilMs);
  }

  #stopAwaiting(): void {
    this.#awaitedUntilMs = undefined;
    this.#arrived.clear();
  }
}

function hasWorkingSession({ sessionOpen, sessionSilentMs = 0 }: NodeFacts): boolean {
  return sessionOpen && sessionSilentMs === 0;
}

/** A late session alone does not count: a rack that has lost its power has those too. */
function isAwaited(facts: NodeFacts, port: NodeRecord["port"]["state"] | undefined): boolean {
  const { state, described, sessionOpen, bye, gossip } = facts;
  if (state !== "ready" && state !== "unknown") return false;
  if (!described || bye || port === "closed" || hasWorkingSession(facts)) return false;
  return port === "open" || (!sessionOpen && gossip !== "dead" && gossip !== "left");
}
