import { writeFileSync } from "node:fs";
import { readProc, residentKib, statusOf } from "../../support/processes.ts";
import type { Cost, Meter, Stall, Step, Work } from "./subject.ts";

/** Returns a meter for this process, which needs `--expose-gc`. */
export function createMeter(onStep: (step: Step) => void): Meter {
  return {
    async measure(name, work, { rounds = 1, ...options } = {}) {
      // The garbage of earlier steps is no cost of this one.
      globalThis.gc!();
      const costs: (Cost & Stall)[] = [];
      for (let round = 0; round < rounds; round++) costs.push(await measureOnce(work, round));
      const least = (figure: keyof Cost): number => Math.min(...costs.map((cost) => cost[figure]));
      onStep({
        ...{ name, ...options, cpuMs: least("cpuMs"), bytes: least("bytes") },
        // Later rounds reuse the memory that the first one took from the system.
        peakBytes: costs[0]!.peakBytes,
        stallMs: costs[0]!.stallMs,
      });
    },
  };
}

async function measureOnce(work: Work, round: number): Promise<Cost & Stall> {
  // Resets the kernel's record of the highest resident size.
  writeFileSync("/proc/self/clear_refs", "5");
  const startKib = residentKib(process.pid)!;
  const startMs = usedCpuMs();
  const own = await work(round);
  const cpuMs = usedCpuMs() - startMs;
  const peakKib = Number(/VmHWM:\s+(\d+)/.exec(readProc(process.pid, "status"))![1]);
  return { cpuMs, peakBytes: 1024 * Math.max(0, peakKib - startKib), bytes: 0, ...own };
}

/** Of all threads of this process, and of its ended children. */
function usedCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000 + statusOf(process.pid)!.childrenCpuMs;
}
