import {
  clusterOf,
  DEFAULT_NODE_DOWN_MS,
  DEFAULT_NODE_RESTART_MS,
} from "@waggle/swarm-state/internal";
import type { View } from "@waggle/swarm-state";
import { invalid } from "../errors.ts";
import { HEARTBEAT_GAP_MS, SESSION_SILENCE_MS, SILENCE_SLOWDOWN_MAX } from "./limits.ts";

/**
 * The timeouts, in milliseconds, after which the leader marks silent nodes as down. The swarm's
 * settings take precedence.
 */
export interface LivenessOptions {
  /** For a node whose process has ended, counted from the end of its session. Default 2,500. */
  readonly sessionLossGraceMs: number;
  /**
   * For any other node that is not alive in gossip, counted from its last message. Default 13,500.
   */
  readonly sessionSilenceMs?: number;
  /** For a node without a session that is alive in gossip. Default 15,000. */
  readonly sessionAbsenceMs: number;
  /**
   * For a node without session and gossip, counted from the start of a new leader. Default 30,000.
   */
  readonly adoptionGraceMs: number;
  /** For a node that restarts. Default 60,000. */
  readonly restartGraceMs?: number;
}

/** Defaults of {@link LivenessOptions}. */
export const LIVENESS_DEFAULTS: LivenessOptions = {
  sessionLossGraceMs: DEFAULT_NODE_DOWN_MS,
  sessionSilenceMs: SESSION_SILENCE_MS,
  sessionAbsenceMs: 15_000,
  // Longer than the reconnection of all agents. While there was no leader, their delay between
  // attempts has grown to 8 s, and an attempt with a lost manager takes 3 s.
  adoptionGraceMs: 30_000,
  restartGraceMs: DEFAULT_NODE_RESTART_MS,
};

/**
 * Fills in defaults.
 * @throws ControlError `invalid-argument` if a value is invalid or the values contradict each
 *   other.
 */
export function resolveLivenessOptions(options: Partial<LivenessOptions> = {}): LivenessOptions {
  const resolved = { ...LIVENESS_DEFAULTS, ...options };
  for (const [name, value] of Object.entries(resolved)) {
    if (!Number.isSafeInteger(value) || value < 0) {
      throw invalid(`${name} must be a non-negative integer of milliseconds`);
    }
  }
  if (resolved.sessionAbsenceMs < resolved.sessionLossGraceMs) {
    throw invalid("sessionAbsenceMs must not be shorter than sessionLossGraceMs");
  }
  return resolved;
}

/**
 * Applies the settings of the swarm. No node is marked as down earlier than one that has crashed.
 */
export function withSwarmSettings(options: LivenessOptions, view: View): LivenessOptions {
  const cluster = clusterOf(view);
  const {
    nodeDownMs = options.sessionLossGraceMs,
    nodeRestartMs = options.restartGraceMs ?? DEFAULT_NODE_RESTART_MS,
  } = cluster?.spec ?? {};
  return {
    sessionLossGraceMs: nodeDownMs,
    sessionSilenceMs: Math.max(nodeDownMs + HEARTBEAT_GAP_MS, silenceMsOf(options)),
    sessionAbsenceMs: Math.max(nodeDownMs, options.sessionAbsenceMs),
    adoptionGraceMs: Math.max(nodeDownMs, options.adoptionGraceMs),
    restartGraceMs: Math.max(nodeDownMs, nodeRestartMs),
  };
}

/** Multiplies the default times by `factor`. Longer settings of the swarm stay as they are. */
export function scaleTimeouts(options: LivenessOptions, factor: number): LivenessOptions {
  if (factor === 1) return options;
  const { sessionLossGraceMs, sessionAbsenceMs } = LIVENESS_DEFAULTS;
  return {
    ...options,
    sessionLossGraceMs: Math.max(options.sessionLossGraceMs, factor * sessionLossGraceMs),
    sessionSilenceMs: Math.max(
      silenceMsOf(options),
      Math.min(factor, SILENCE_SLOWDOWN_MAX) * SESSION_SILENCE_MS,
    ),
    sessionAbsenceMs: Math.max(options.sessionAbsenceMs, factor * sessionAbsenceMs),
  };
}

export function silenceMsOf(options: LivenessOptions): number {
  return options.sessionSilenceMs ?? SESSION_SILENCE_MS;
}
