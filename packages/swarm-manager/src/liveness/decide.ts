import type { NodeState } from "@waggle/swarm-state";
import { DEFAULT_NODE_DOWN_MS, DEFAULT_NODE_RESTART_MS } from "@waggle/swarm-state/internal";
import { DOWN_MESSAGES } from "../planner/causes.ts";
import type { GossipState } from "../ports/gossip.ts";
import { type LivenessOptions, silenceMsOf } from "./options.ts";
import { RESTARTING_MESSAGE } from "../rules/node-restart.ts";

/** What the leader knows of one node. Times are from the leader's clock. */
export interface NodeFacts {
  /** The stored state of the node. */
  readonly state: NodeState;
  /** Whether the node has ever had a session, also under earlier leaders. */
  readonly described: boolean;
  readonly sessionOpen: boolean;
  /**
   * For how long its open session has been silent, or 0 if it is not late. Default: its manager
   * does not report that.
   */
  readonly sessionSilentMs?: number | undefined;
  /**
   * When a node that may merely be slow was last heard from outside an open session. Absent if its
   * process has exited.
   */
  readonly heardAtMs?: number | undefined;
  /** When the manager of its open session last reported. Default: never. */
  readonly reportedAtMs?: number | undefined;
  /** When its newest session was opened. `undefined` if this leader does not know of any. */
  readonly sessionOpenedAtMs: number | undefined;
  /**
   * When its last session ended. `undefined` while one is open, or if this leader does not know of
   * any.
   */
  readonly sessionLostAtMs: number | undefined;
  /** Whether its agent shut down and has not come back. */
  readonly bye: boolean;
  readonly gossip: GossipState;
  /** Since when gossip reports this state, or since when this manager is the leader. */
  readonly gossipSinceMs: number;
  /** For a dead node, when the suspicion began that led to this. Default: `gossipSinceMs`. */
  readonly suspectedAtMs?: number | undefined;
  readonly leadingSinceMs: number;
  /** Whether the node is assumed to be restarting if it disappears. Default: no. */
  readonly isRestartExpected?: boolean;
  /** Since when it is stored as restarting. Default: it is not. */
  readonly restartingSinceMs?: number | undefined;
}

/**
 * The result of a liveness check. `down`: mark the node down, or with `isRestart` as restarting.
 * `keep`: change nothing, and decide again at `wakeAtMs` even if nothing changes until then.
 */
export type LivenessDecision =
  | { readonly type: "keep"; readonly wakeAtMs: number | undefined }
  | { readonly type: "down"; readonly message: string; readonly isRestart?: true };

const KEEP: LivenessDecision = { type: "keep", wakeAtMs: undefined };

/**
 * Decides whether a node is down. A pure function. Two sources count: the node's session with a
 * manager, and gossip. If only one of them fails, the node is not down yet. It is down when both
 * fail, when its agent has shut down, or after a long time without a working session. A session
 * fails by a long silence, or by the end of the node's process. For a node that restarts, only the
 * time counts. A node whose session responds is never down.
 */
export function decideNodeLiveness(
  facts: NodeFacts,
  nowMs: number,
  options: LivenessOptions,
): LivenessDecision {
  // A node that is down, or that never connected, changes its state only by opening a session.
  if (facts.state === "down" || !facts.described) return KEEP;
  if (facts.sessionOpen && facts.sessionSilentMs === 0) return KEEP;
  if (facts.bye && !facts.sessionOpen) return { type: "down", message: DOWN_MESSAGES.shutDown };
  const { restartingSinceMs, leadingSinceMs } = facts;
  const { restartGraceMs = DEFAULT_NODE_RESTART_MS, adoptionGraceMs } = options;
  if (restartingSinceMs !== undefined) {
    const dueAtMs = Math.max(restartingSinceMs + restartGraceMs, leadingSinceMs + adoptionGraceMs);
    return downAt(dueAtMs, nowMs, DOWN_MESSAGES.notRestarted);
  }
  const verdict = decideBySources(facts, nowMs, options);
  if (verdict.type === "keep" || facts.isRestartExpected !== true) return verdict;
  // With a session, the node is probably back already, and gossip is late.
  return facts.sessionOpen && facts.gossip !== "alive"
    ? downAt(missedSinceMs(facts) + restartGraceMs, nowMs, verdict.message)
    : { type: "down", message: RESTARTING_MESSAGE, isRestart: true };
}

/**
 * Whether the node is out of reach, its session is late, or gossip misses it and no newer session
 * contradicts that.
 */
export function seemsFailed(facts: NodeFacts): boolean {
  if (facts.state === "unknown" || (facts.sessionSilentMs ?? 0) > 0) return true;
  if (facts.gossip === "alive" || facts.gossip === "left") return false;
  return !facts.sessionOpen || isGossipNewerThanSession(facts);
}

function decideBySources(
  facts: NodeFacts,
  nowMs: number,
  options: LivenessOptions,
): LivenessDecision {
  const { gossip, heardAtMs = -Infinity } = facts;
  if (facts.sessionOpen) return decideWithSession(facts, nowMs, options);
  const verdict = decideWithoutSession(facts, nowMs, options);
  if (gossip === "alive" || verdict.type === "keep") return verdict;
  return downAt(heardAtMs + silenceMsOf(options), nowMs, verdict.message);
}

function decideWithSession(
  facts: NodeFacts,
  nowMs: number,
  options: LivenessOptions,
): LivenessDecision {
  const { gossip, sessionSilentMs } = facts;
  const silenceMs = silenceMsOf(options);
  if (gossip === "alive") {
    return (sessionSilentMs ?? 0) < Math.max(silenceMs, onlyGossipMs(options))
      ? KEEP
      : { type: "down", message: DOWN_MESSAGES.silent };
  }
  const message = gossip === "dead" ? DOWN_MESSAGES.declaredDead : DOWN_MESSAGES.unreachable;
  if (sessionSilentMs !== undefined) {
    return sessionSilentMs < silenceMs ? KEEP : { type: "down", message };
  }
  // A manager that reports nothing may not report the end of the session either. So rely on gossip,
  // but first give a node that is only slow the time to refute it.
  return isGoneInGossip(facts) ? downAt(missedSinceMs(facts) + silenceMs, nowMs, message) : KEEP;
}

/**
 * Since when the node counts as missing. Its session counted until its manager's last report,
 * however old the verdict of gossip is.
 */
function missedSinceMs({ gossipSinceMs, reportedAtMs = -Infinity, ...facts }: NodeFacts): number {
  return facts.sessionSilentMs === undefined
    ? Math.max(gossipSinceMs, reportedAtMs)
    : gossipSinceMs;
}

/**
 * For how long gossip alone keeps a node that may not have noticed the failure of its session. It
 * tries several managers in that time.
 */
function onlyGossipMs({ adoptionGraceMs, sessionAbsenceMs }: LivenessOptions): number {
  return Math.max(2 * adoptionGraceMs, sessionAbsenceMs);
}

function decideWithoutSession(
  facts: NodeFacts,
  nowMs: number,
  options: LivenessOptions,
): LivenessDecision {
  if (isGoneInGossip(facts)) return decideDeadInGossip(facts, nowMs, options);
  const { gossip, sessionLostAtMs, leadingSinceMs } = facts;
  if (sessionLostAtMs === undefined) {
    // This leader knows of no session.
    if (gossip === "alive") {
      return downAt(leadingSinceMs + onlyGossipMs(options), nowMs, DOWN_MESSAGES.onlyGossip);
    }
    return downAt(leadingSinceMs + options.adoptionGraceMs, nowMs, DOWN_MESSAGES.unknownToLeader);
  }
  return gossip === "alive"
    ? downAt(sessionLostAtMs + options.sessionAbsenceMs, nowMs, DOWN_MESSAGES.onlyGossip)
    : downAt(sessionLostAtMs + options.sessionLossGraceMs, nowMs, DOWN_MESSAGES.unreachable);
}

function isGoneInGossip(facts: NodeFacts): boolean {
  return (facts.gossip === "dead" || facts.gossip === "left") && isGossipNewerThanSession(facts);
}

/**
 * Whether gossip's state is newer than the session. If the session was opened after gossip began to
 * miss the node, the node is alive; only gossip does not reach it.
 */
function isGossipNewerThanSession(facts: NodeFacts): boolean {
  const { sessionOpenedAtMs, suspectedAtMs = facts.gossipSinceMs } = facts;
  return sessionOpenedAtMs === undefined || suspectedAtMs > sessionOpenedAtMs;
}

function decideDeadInGossip(
  facts: NodeFacts,
  nowMs: number,
  options: LivenessOptions,
): LivenessDecision {
  const message = facts.gossip === "left" ? DOWN_MESSAGES.shutDown : DOWN_MESSAGES.declaredDead;
  // A new leader does not know how old the state in gossip is. Wait until the managers have
  // announced their sessions.
  const inherited =
    facts.sessionOpenedAtMs === undefined && facts.gossipSinceMs === facts.leadingSinceMs;
  if (inherited) return downAt(facts.leadingSinceMs + options.sessionLossGraceMs, nowMs, message);
  // Gossip takes longer than the default grace period to declare a node dead, so wait only for the
  // part of the configured period that exceeds the default.
  const extraGraceMs =
    facts.gossip === "left" ? 0 : options.sessionLossGraceMs - DEFAULT_NODE_DOWN_MS;
  return downAt(facts.gossipSinceMs + extraGraceMs, nowMs, message);
}

function downAt(atMs: number, nowMs: number, message: string): LivenessDecision {
  return nowMs >= atMs ? { type: "down", message } : { type: "keep", wakeAtMs: atMs };
}
