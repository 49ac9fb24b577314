import { performance } from "node:perf_hooks";

/**
 * Creates a function that returns the fraction of the time since its last call in which this
 * process was busy.
 */
export function createLoadMeter(): () => number {
  let last = performance.eventLoopUtilization();
  return () => {
    const before = last;
    last = performance.eventLoopUtilization();
    return performance.eventLoopUtilization(last, before).utilization;
  };
}
