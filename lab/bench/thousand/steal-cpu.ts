import { setTimeout as sleep } from "node:timers/promises";
import type { CrowdedSwarm } from "./swarm.ts";

/** The time for which the processes run between two stops. */
const RUN_MS = 50;

/**
 * Takes a share of the CPU time from the managers and the crowds until it is disposed. It stops
 * them all again and again, as a hypervisor stops a virtual machine.
 */
export function stealCpu(swarm: CrowdedSwarm, percent: number): AsyncDisposable {
  const signalAll = (signal: NodeJS.Signals): void => {
    for (const { process } of swarm.crowds) process.kill(signal);
    for (const { node } of swarm.managers) if (node.isRunning) node.signal(signal);
  };
  const ended = new AbortController();
  const steal = async (): Promise<void> => {
    const startedMs = performance.now();
    let stolenMs = 0;
    while (percent > 0 && !ended.signal.aborted) {
      await sleep(RUN_MS);
      const stoppedMs = performance.now();
      // Timers are late on a busy machine, so each stop makes up for the difference so far.
      const owedMs = ((stoppedMs - startedMs - stolenMs) * percent) / (100 - percent) - stolenMs;
      if (owedMs <= 0) continue;
      signalAll("SIGSTOP");
      await sleep(owedMs);
      signalAll("SIGCONT");
      stolenMs += performance.now() - stoppedMs;
    }
  };
  const stealing = steal();
  return {
    [Symbol.asyncDispose]: () => {
      ended.abort();
      return stealing;
    },
  };
}
