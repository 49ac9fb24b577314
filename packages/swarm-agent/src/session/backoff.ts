import { backoffMs } from "@waggle/swarm-state/internal";
import {
  OUTAGE_SPREAD_MS_MAX,
  OUTAGE_SPREAD_MS_PER_NODE,
  SESSION_BACKOFF_MS_MAX,
} from "../limits.ts";

/**
 * Time per node of the swarm over which agents spread their connections after the loss of a
 * manager, in milliseconds. In total at most `SESSION_BACKOFF_MS_MAX`. Otherwise their handshakes
 * would delay the election of the next leader.
 */
const RECONNECT_SPREAD_MS_PER_NODE = 1;
/**
 * Time without a session after which the managers are probably down or overloaded. If they are not,
 * they have marked this node as down by now.
 */
const OUTAGE_AFTER_MS = 15_000;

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

/**
 * The extra reconnect delay of a large swarm in a long outage. If attempts arrived faster than
 * handshakes complete, all would time out, and the overload would persist.
 */
export function outageDelayMs(absentMs: number, swarmSize: number, random: () => number): number {
  const spreadMs = Math.min(swarmSize * OUTAGE_SPREAD_MS_PER_NODE, OUTAGE_SPREAD_MS_MAX);
  if (absentMs < OUTAGE_AFTER_MS || spreadMs <= SESSION_BACKOFF_MS_MAX) return 0;
  return random() * (spreadMs - SESSION_BACKOFF_MS_MAX);
}

/**
 * A random delay, so that the agents of a lost manager do not all connect to the others
 * simultaneously.
 */
export function reconnectSpreadMs(swarmSize: number, random: () => number): number {
  const spreadMs = Math.min(swarmSize * RECONNECT_SPREAD_MS_PER_NODE, SESSION_BACKOFF_MS_MAX);
  return spreadMs === 0 ? 0 : random() * spreadMs;
}
