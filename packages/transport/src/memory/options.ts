import { invalid } from "../internal/failures.ts";
import type { TransportLimits } from "../options.ts";

/** Timers of a memory network. A simulation provides virtual ones. */
export interface MemoryTimers {
  /** Runs `run` once after `delayMs` milliseconds, never inside this call. */
  schedule(delayMs: number, run: () => void): void;
}

/** Options of {@link createMemoryNetwork}. */
export interface MemoryNetworkOptions {
  /**
   * One-way latency in milliseconds: constant, or per pair of hosts. Default 0. Streams keep their
   * order.
   */
  readonly latencyMs?: number | ((from: string, to: string) => number);
  /** Share of datagrams that are lost, 0 to 1. Default 0. Streams lose nothing. */
  readonly lossRate?: number;
  /**
   * Random numbers in [0, 1) for losses. Default: a generator with a fixed seed, so that runs are
   * repeatable.
   */
  readonly random?: () => number;
  /**
   * Whether data can travel in this direction now, besides partitions. Frames wait while it cannot:
   * call `heal` when a link is back. Default: always.
   */
  readonly isUp?: (from: string, to: string) => boolean;
  /** Default: a microtask for delay 0, otherwise `setTimeout`. */
  readonly timers?: MemoryTimers;
  /** Limits of all transports of this network. The defaults are the same as for TCP and UDP. */
  readonly limits?: Partial<TransportLimits>;
}

/** Options of `MemoryNetwork.partition`. */
export interface PartitionOptions {
  /**
   * What happens to connections between groups. `break` ends them immediately, as after a timeout.
   * `stall` holds their frames until the network heals, like TCP during a short outage. Default
   * `break`.
   */
  readonly connections?: "break" | "stall";
}

/** Validates all options. @throws TransportError `invalid-argument`. */
export function checkMemoryOptions(options: MemoryNetworkOptions): void {
  const { lossRate = 0, latencyMs = 0 } = options;
  if (!(lossRate >= 0 && lossRate <= 1)) {
    throw invalid(`lossRate must be 0 to 1, not ${lossRate}`);
  }
  if (typeof latencyMs === "number" && !(latencyMs >= 0 && latencyMs < Infinity)) {
    throw invalid(`latencyMs must be at least 0, not ${latencyMs}`);
  }
}

/** The default timers. Microtasks keep the order of sending if there is no delay. */
export const systemTimers: MemoryTimers = {
  schedule(delayMs, run) {
    if (delayMs <= 0) queueMicrotask(run);
    else setTimeout(run, delayMs);
  },
};

/** A small generator (32-bit xorshift) with a fixed seed, for losses. */
export function createLossGenerator(): () => number {
  let state = 1;
  return () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) / 2 ** 32;
  };
}
