import { oneAtATime, sleep } from "@waggle/swarm-state/internal";
import type { Clock } from "../../base/clock.ts";

/** Delay before each connection for logs. It is about the CPU time of one TLS handshake. */
const LOG_DIAL_GAP_MS = 3;

/** Resolves when the caller may dial. Rejects if `signal` is aborted by then. */
export type DialPacer = (signal?: AbortSignal) => Promise<void>;

/**
 * Spaces out the connections that a manager opens for logs. Simultaneous handshakes with all nodes
 * would stall the manager, and miss their own deadlines.
 */
export function createDialPacer(clock: Clock): DialPacer {
  const inTurn = oneAtATime();
  return async (signal) => {
    await inTurn(() => sleep(clock, LOG_DIAL_GAP_MS, signal));
    signal?.throwIfAborted();
  };
}
