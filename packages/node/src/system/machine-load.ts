import { readFile } from "node:fs/promises";
import { cpus, freemem, loadavg, totalmem } from "node:os";
import { LOAD_SAMPLE_MS } from "../base/limits.ts";
import type { MachineLoad } from "../base/platform.ts";

/** Returns a function that measures the load since its last call. Nothing runs between calls. */
export function createLoadMeter(): () => Promise<MachineLoad> {
  let times = { idle: 0, total: 0 };
  let last: { readonly atMs: number; readonly load: Promise<MachineLoad> } | undefined;
  const measure = async (): Promise<MachineLoad> => {
    const before = times;
    times = await processorTimes();
    const busy = 1 - (times.idle - before.idle) / (times.total - before.total);
    return {
      CPU: Math.min(1, Math.max(0, busy || 0)),
      Load1: loadavg()[0] ?? 0,
      MemoryUsedBytes: totalmem() - freemem(),
      MemoryTotalBytes: totalmem(),
    };
  };
  return () => {
    const atMs = performance.now();
    if (last === undefined || atMs - last.atMs >= LOAD_SAMPLE_MS) last = { atMs, load: measure() };
    return last.load;
  };
}

/** On Linux, `cpus()` blocks while it reads the frequency of each core. */
async function processorTimes(): Promise<{ readonly idle: number; readonly total: number }> {
  const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
  const line = /^cpu +(.+)/.exec(await readFile("/proc/stat", "latin1").catch(() => ""))?.[1];
  if (line !== undefined) {
    // user, nice, system, idle, iowait, irq, softirq, steal
    const fields = line.split(" ").slice(0, 8).map(Number);
    return { idle: sum(fields.slice(3, 5)), total: sum(fields) };
  }
  const all = cpus().map(({ times }) => times);
  return {
    idle: sum(all.map(({ idle }) => idle)),
    total: sum(all.flatMap((times) => Object.values(times))),
  };
}
