import { type PerformanceEntry, PerformanceObserver } from "node:perf_hooks";
import { processorMs } from "../../../packages/swarm-manager/benchmarks/processor-time.ts";

const TICK_MS = 1;

/** The longest times for which the event loop stood still. */
export interface Stalls {
  readonly stallMs: number;
  /** Still includes the steps of incremental marking, which V8 does not report. */
  readonly stallWithoutGcMs: number;
  /** Also limited to the CPU time of the thread, which may have waited for a core or the disk. */
  readonly stallCpuMs: number;
}

/** Starts to watch the event loop. The result returns the longest stalls since its last call. */
export function watchStalls(): () => Stalls {
  let gaps: { readonly fromMs: number; readonly toMs: number; readonly cpuMs: number }[] = [];
  let collections: PerformanceEntry[] = [];
  new PerformanceObserver((list) => collections.push(...list.getEntries())).observe({ type: "gc" });
  let fromMs = performance.now();
  let fromCpuMs = processorMs();
  setInterval(() => {
    const [toMs, toCpuMs] = [performance.now(), processorMs()];
    if (toMs - fromMs > 3 * TICK_MS) gaps.push({ fromMs, toMs, cpuMs: toCpuMs - fromCpuMs });
    [fromMs, fromCpuMs] = [toMs, toCpuMs];
  }, TICK_MS).unref();

  return () => {
    let [stallMs, stallWithoutGcMs, stallCpuMs] = [0, 0, 0];
    for (const gap of gaps) {
      const gcMs = collections
        .filter(({ startTime }) => startTime >= gap.fromMs && startTime < gap.toMs)
        .reduce((sum, { duration }) => sum + duration, 0);
      stallMs = Math.max(stallMs, gap.toMs - gap.fromMs);
      const withoutGcMs = gap.toMs - gap.fromMs - gcMs;
      stallWithoutGcMs = Math.max(stallWithoutGcMs, withoutGcMs);
      stallCpuMs = Math.max(stallCpuMs, Math.min(withoutGcMs, gap.cpuMs));
    }
    gaps = [];
    collections = [];
    fromMs = performance.now();
    return { stallMs, stallWithoutGcMs, stallCpuMs };
  };
}
