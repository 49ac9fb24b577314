import type { Clock } from "../clock.ts";
import type { NodeFacts } from "./decide.ts";
import {
  RECONNECTING_NODES_MIN,
  RECONNECTING_SHARE_MIN,
  RECONNECTION_PAUSE_MS,
  RECONNECTION_PAUSE_MS_PER_NODE,
} from "./limits.ts";
import type { NodeRecord } from "./node-record.ts";

/**
 * Detects a reconnect storm, in which many nodes reopen their sessions, as after the loss of a
 * manager. Thousands of handshakes can take minutes, so the deadline follows the progress.
 */
export class ReconnectStormDetector {
  readonly #clock: Clock;
  readonly #records: ReadonlyMap<string, NodeRecord>;
  readonly #onEnded: (postponedIds: readonly string[]) => void;
  /** Nodes without a session that may be alive. */
  readonly #waiting = new Set<string>();
  /**
   * Each node counts as progress only once, so one that comes and goes cannot postpone the deadline
   * for ever.
   */
  readonly #arrived = new Set<string>();
  readonly #postponed = new Set<string>();
  /** When the reconnect storm last made progress. Absent if there is none. */
  #progressAtMs: number | undefined;

  constructor(
    clock: Clock,
    records: ReadonlyMap<string, NodeRecord>,
    onEnded: (postponedIds: readonly string[]) => void,
  ) {
    this.#clock = clock;
    this.#records = records;
    this.#onEnded = onEnded;
  }

  /** Updates a node's entry. Call it on every change, with `undefined` for a removed one. */
  note(nodeId: string, facts: NodeFacts | undefined): void {
    const nowMs = this.#clock.now();
    if (facts !== undefined && isWaiting(facts) && this.#mayRun(nodeId)) this.#waiting.add(nodeId);
    else if (this.#waiting.delete(nodeId) && facts?.sessionOpen === true) this.#arrive(nodeId);
    const { size } = this.#waiting;
    if (size > Math.max(RECONNECTING_NODES_MIN, this.#records.size * RECONNECTING_SHARE_MIN)) {
      this.#progressAtMs ??= nowMs;
    } else if (this.#progressAtMs !== undefined && (size === 0 || this.#endsAtMs() <= nowMs)) {
      this.#onEnded(this.#end());
    }
  }

  /**
   * Until when a node that seems to have failed keeps its tasks. An earlier end is passed to
   * `onEnded`.
   */
  postpone(nodeId: string, { sessionOpen }: NodeFacts): number {
    if (this.#progressAtMs === undefined || sessionOpen || !this.#mayRun(nodeId)) return -Infinity;
    this.#postponed.add(nodeId);
    return this.#endsAtMs();
  }

  stop(): void {
    this.#waiting.clear();
    this.#end();
  }

  #arrive(nodeId: string): void {
    if (this.#progressAtMs === undefined || this.#arrived.has(nodeId)) return;
    this.#arrived.add(nodeId);
    this.#progressAtMs = this.#clock.now();
  }

  #mayRun(nodeId: string): boolean {
    return this.#records.get(nodeId)?.port !== "closed";
  }

  #endsAtMs(): number {
    const pauseMs = RECONNECTION_PAUSE_MS + this.#records.size * RECONNECTION_PAUSE_MS_PER_NODE;
    return (this.#progressAtMs ?? -Infinity) + pauseMs;
  }

  #end(): string[] {
    const postponedIds = [...this.#postponed];
    this.#progressAtMs = undefined;
    this.#arrived.clear();
    this.#postponed.clear();
    return postponedIds;
  }
}

function isWaiting({ state, described, sessionOpen, bye, gossip }: NodeFacts): boolean {
  if (!described || sessionOpen || bye || gossip === "dead" || gossip === "left") return false;
  return state === "ready" || state === "unknown";
}
