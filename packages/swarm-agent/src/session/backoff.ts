import { backoffMs } from "@waggle/swarm-state/internal";
import {
  OVERLOAD_BACKOFF_MS_MAX,
  OVERLOAD_BACKOFF_MS_PER_NODE,
  SESSION_BACKOFF_MS_MAX,
  SESSION_NEXT_MANAGER_MS_MAX,
  SMALL_SWARM_NODES_MAX,
} from "../limits.ts";
import type { SessionOutcome } from "./session.ts";

/**
 * Time per node of the swarm over which agents spread their connections after the loss of a
 * manager, in milliseconds. In total at most `SESSION_BACKOFF_MS_MAX`. Otherwise their handshakes
 * would delay the election of the next leader.
 */
const RECONNECT_SPREAD_MS_PER_NODE = 1;
/**
 * The delay after a failed attempt per node of a large swarm, in milliseconds, so that all agents
 * together dial less than 1,000 times a second. In total at most half of `SESSION_BACKOFF_MS_MAX`.
 */
const ATTEMPT_GAP_MS_PER_NODE = 2;
/**
 * A session that ends sooner counts as a failed attempt, so that a manager that accepts and then
 * disconnects does not cause a busy loop.
 */
const SESSION_STABLE_MS = 1_000;
/** An attempt that fails after this time suggests that the managers are overloaded. */
const SLOW_ATTEMPT_MS = 5_000;

/** Delay after the second failure in a row. It doubles with each further one. */
const SESSION_BACKOFF_MS_MIN = 100;

/**
 * The delay before the next attempt. The first retry is immediate, so that nodes reconnect quickly
 * when their manager dies. After that the delay doubles, with jitter, so that many nodes do not
 * connect at the same time.
 */
export function reconnectDelayMs(
  failuresInARow: number,
  random: () => number,
  longestMs: number = SESSION_BACKOFF_MS_MAX,
): number {
  if (failuresInARow <= 1) return 0;
  const full = backoffMs(failuresInARow - 2, { minMs: SESSION_BACKOFF_MS_MIN, maxMs: longestMs });
  return full * (0.5 + random() / 2);
}

/** How an attempt to connect has ended. */
interface EndedAttempt {
  /** `undefined` if there was no manager to connect to. */
  readonly outcome: SessionOutcome | undefined;
  readonly durationMs: number;
  readonly hasUntriedManagers: boolean;
  readonly swarmSize: number;
}

/** Chooses the pauses between an agent's attempts to connect. */
export class ReconnectPacer {
  readonly #random: () => number;
  /** Since the last stable session: all failures, and those that took long. */
  #failures = 0;
  #slowFailures = 0;

  constructor(random: () => number) {
    this.#random = random;
  }

  pauseMsAfter(attempt: EndedAttempt): number {
    const { outcome, durationMs, hasUntriedManagers, swarmSize } = attempt;
    const wasOpen = outcome?.kind === "lost" && outcome.opened;
    const spreadMs = wasOpen ? reconnectSpreadMs(swarmSize, this.#random) : 0;
    if (wasOpen && durationMs >= SESSION_STABLE_MS) {
      this.#failures = 1;
      this.#slowFailures = 0;
      return spreadMs;
    }
    this.#failures += 1;
    if (outcome?.kind === "refused" && outcome.fatal) return SESSION_BACKOFF_MS_MAX;
    const isNextSoon = outcome !== undefined && !wasOpen && hasUntriedManagers;
    const longestMs = isNextSoon ? SESSION_NEXT_MANAGER_MS_MAX : SESSION_BACKOFF_MS_MAX;
    const delayMs = reconnectDelayMs(this.#failures, this.#random, longestMs);
    // Anyone on the path can forge the manager's time, so it may do no more than a reset could.
    const askedMs = outcome?.kind === "lost" ? outcome.retryAfterMs : undefined;
    // A manager that asks for less is not overloaded. It waits for a leader.
    const isSlow = durationMs >= SLOW_ATTEMPT_MS && (askedMs ?? Infinity) >= SESSION_BACKOFF_MS_MAX;
    return Math.max(
      spreadMs + delayMs,
      Math.min(askedMs ?? 0, SESSION_BACKOFF_MS_MAX),
      this.#largeSwarmGapMs(swarmSize, isSlow),
    );
  }

  /**
   * The shortest pause in a large swarm. It doubles with each slow failure. Attempts at a fixed
   * rate could take all the CPU time that handshakes need, and the overload would persist.
   */
  #largeSwarmGapMs(swarmSize: number, isSlow: boolean): number {
    if (swarmSize <= SMALL_SWARM_NODES_MAX) return 0;
    const minMs = Math.min(swarmSize * ATTEMPT_GAP_MS_PER_NODE, SESSION_BACKOFF_MS_MAX / 2);
    const maxMs = Math.min(swarmSize * OVERLOAD_BACKOFF_MS_PER_NODE, OVERLOAD_BACKOFF_MS_MAX);
    const fullMs = isSlow ? backoffMs(this.#slowFailures++, { minMs, maxMs }) : minMs;
    return fullMs * (0.5 + this.#random() / 2);
  }
}

/**
 * A random delay, so that the agents of a lost manager do not all connect to the others
 * simultaneously.
 */
export function reconnectSpreadMs(swarmSize: number, random: () => number): number {
  const spreadMs = Math.min(swarmSize * RECONNECT_SPREAD_MS_PER_NODE, SESSION_BACKOFF_MS_MAX);
  return spreadMs === 0 ? 0 : random() * spreadMs;
}
