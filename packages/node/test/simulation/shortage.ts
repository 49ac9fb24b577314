import type { SimulatedHost, SimulatedSwarm } from "../../src/testing/index.ts";

/**
 * Makes the timers of these hosts late by `lagMs`, and what they receive by up to twice as much.
 * Returns the end of that.
 */
export function beginShortage(
  { hosts, network }: SimulatedSwarm,
  slow: readonly SimulatedHost[],
  lagMs: number,
): () => void {
  const set = (timersMs: number, packetsMs: readonly [number, number]): void => {
    for (const host of slow) {
      host.starve(timersMs);
      for (const other of hosts) network.slow(other, host, packetsMs);
    }
  };
  set(lagMs, [lagMs, 2 * lagMs]);
  return () => set(0, [0.2, 1]);
}
