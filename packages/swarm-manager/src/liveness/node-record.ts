import type { Node } from "@waggle/swarm-state";
import type { NodeFacts } from "./decide.ts";
import type { GossipState, PortState } from "../ports/gossip.ts";
import { SESSIONS_PER_NODE_MAX } from "./limits.ts";
import { isRestartExpected } from "../rules/node-restart.ts";

interface OpenSession {
  readonly managerId: string;
  /** How long the session has been silent. 0 unless its manager reports it as late. */
  silentMs: number;
}

interface ProbedPort {
  /** The result of the last probe. */
  state: PortState | "unknown";
  isPending: boolean;
  askedAtMs: number;
}

const unprobedPort = (): ProbedPort => ({
  state: "unknown",
  isPending: false,
  askedAtMs: -Infinity,
});

interface Reports {
  isReporting(managerId: string): boolean;
  reportedAtMs(managerId: string): number;
}

/** What the current leader knows of one node. Not stored. */
export class NodeRecord {
  /** By session id, oldest first. */
  readonly #sessions = new Map<string, OpenSession>();
  #openedAtMs: number | undefined;
  #lostAtMs: number | undefined;
  /** When the node was last heard from outside an open session. */
  #heardAtMs: number;
  #bye = false;
  #hasHeard = false;
  #gossip: GossipState;
  #gossipSinceMs: number;
  #suspectedAtMs: number | undefined;
  #restartingSinceMs: number | undefined;
  /** The probes of the node's port since it was last heard from. */
  port: ProbedPort = unprobedPort();
  /** Since when the node would be down, if neither the leader nor the swarm were in trouble. */
  overdueSinceMs: number | undefined;
  /** When a recovery last saw a sign of life since then. */
  seemedAliveAtMs: number | undefined;
  /** Cancels the timer for the next decision. */
  cancelTimer: () => void = () => undefined;

  constructor(gossip: GossipState, nowMs: number) {
    this.#gossip = gossip;
    this.#gossipSinceMs = nowMs;
    this.#heardAtMs = nowMs;
  }

  opened(sessionId: string, managerId: string, nowMs: number): void {
    if (!this.#sessions.has(sessionId)) this.#openedAtMs = nowMs;
    this.#sessions.set(sessionId, { managerId, silentMs: 0 });
    this.#answered();
    this.#lostAtMs = undefined;
    this.#bye = false;
    const oldest = this.#sessions.keys().next().value;
    if (this.#sessions.size > SESSIONS_PER_NODE_MAX && oldest !== undefined) {
      this.#sessions.delete(oldest);
    }
  }

  get hasSession(): boolean {
    return this.#sessions.size > 0;
  }

  hasSessionAt(managerId: string): boolean {
    return [...this.#sessions.values()].some((session) => session.managerId === managerId);
  }

  /** Records the silence of a late session. Returns whether that session has now answered. */
  late(sessionId: string, silentMs: number): boolean {
    const session = this.#sessions.get(sessionId);
    if (session === undefined) return false;
    session.silentMs = silentMs;
    if (silentMs === 0) this.#answered();
    return silentMs === 0;
  }

  forgetPort(): void {
    this.port = unprobedPort();
  }

  #answered(): void {
    this.forgetPort();
    this.overdueSinceMs = undefined;
    this.seemedAliveAtMs = undefined;
  }

  /**
   * Records a closed session. `bye` counts even if this leader did not know the session, unless the
   * node has another one.
   */
  closed(sessionId: string, reason: "bye" | "lost", nowMs: number, heardAtMs: number): void {
    const known = this.#sessions.delete(sessionId);
    this.#heardAtMs = Math.max(this.#heardAtMs, heardAtMs);
    if (this.#sessions.size > 0) return;
    // The process may just have ended, so the next probe must not wait.
    this.port.askedAtMs = -Infinity;
    if (reason === "bye") this.#bye = true;
    if (known || reason === "bye") this.#lostAtMs ??= nowMs;
  }

  /** Closes the sessions of one manager, except those in `stillOpen`. Returns their ids. */
  closeManagerSessions(
    managerId: string,
    stillOpen: ReadonlySet<string>,
    nowMs: number,
    reportedAtMs: number,
  ): string[] {
    const gone = [...this.#sessions].filter(
      ([id, at]) => at.managerId === managerId && !stillOpen.has(id),
    );
    for (const [id, { silentMs }] of gone) this.closed(id, "lost", nowMs, reportedAtMs - silentMs);
    return gone.map(([id]) => id);
  }

  heard(gossip: GossipState, nowMs: number): void {
    if (gossip === this.#gossip) return;
    // Remember when the suspicion began only if this leader saw it begin. For an inherited
    // suspicion, the sessions that managers announce to the new leader would wrongly look newer.
    const isSeen = this.#gossip === "suspect" && gossip === "dead" && this.#hasHeard;
    this.#suspectedAtMs = isSeen ? this.#gossipSinceMs : undefined;
    this.#hasHeard = true;
    if (gossip === "alive") {
      this.#heardAtMs = nowMs;
      this.forgetPort();
    }
    this.#gossip = gossip;
    this.#gossipSinceMs = nowMs;
  }

  /**
   * Call it for each stored version of the node. Later changes of a node that restarts do not give
   * it more time.
   */
  stored({ status, updatedAtMs }: Node): void {
    if (status.state === "disconnected") this.#restartingSinceMs ??= updatedAtMs;
    else this.#restartingSinceMs = undefined;
  }

  facts(node: Node, leadingSinceMs: number, reports: Reports): NodeFacts {
    const sessions = [...this.#sessions.values()];
    const silences = sessions
      .filter(({ managerId }) => reports.isReporting(managerId))
      .map(({ silentMs }) => silentMs);
    return {
      state: node.status.state,
      described: node.description !== undefined,
      sessionOpen: this.hasSession,
      sessionSilentMs: silences.length > 0 ? Math.min(...silences) : undefined,
      heardAtMs: this.port.state === "closed" ? undefined : this.#heardAtMs,
      reportedAtMs: Math.max(...sessions.map(({ managerId }) => reports.reportedAtMs(managerId))),
      sessionOpenedAtMs: this.#openedAtMs,
      sessionLostAtMs: this.#lostAtMs,
      bye: this.#bye,
      gossip: this.#gossip,
      gossipSinceMs: this.#gossipSinceMs,
      suspectedAtMs: this.#suspectedAtMs,
      leadingSinceMs,
      isRestartExpected: isRestartExpected(node),
      restartingSinceMs:
        node.status.state === "disconnected"
          ? (this.#restartingSinceMs ?? node.updatedAtMs)
          : undefined,
    };
  }
}
