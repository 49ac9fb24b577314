import type { LoadOrder, LoadReport } from "./order.ts";
import type { Target } from "./target.ts";

/** Keeps `order.clients` requests under way, each followed at once by the next. */
export async function applyLoad(
  targets: readonly Target[],
  order: Omit<LoadOrder, "system" | "ports" | "connections">,
): Promise<LoadReport> {
  const keys = Array.from({ length: order.keys }, (_, at) => Buffer.from(`key-${at}`));
  const value = Buffer.alloc(order.valueBytes, "v");

  let isCounting = false;
  let isOver = false;
  let failed = 0;
  const tookMs: number[] = [];

  function run(target: Target): void {
    if (isOver) return;
    const key = keys[Math.floor(Math.random() * keys.length)]!;
    const startedMs = performance.now();
    const done = (succeeded: boolean): void => {
      if (isCounting) {
        if (succeeded) tookMs.push(performance.now() - startedMs);
        else failed += 1;
      }
      // One that fails at once must not spin.
      if (succeeded) run(target);
      else setTimeout(run, 10, target);
    };
    if (order.kind === "write") target.put(key, value, done);
    else target.get(key, done);
  }

  for (let client = 0; client < order.clients; client += 1) run(targets[client % targets.length]!);
  await new Promise((resolve) => setTimeout(resolve, order.warmUpMs));
  isCounting = true;
  const startedMs = performance.now();
  const cpu = process.cpuUsage();
  await new Promise((resolve) => setTimeout(resolve, order.measureMs));
  isCounting = false;
  isOver = true;
  const measuredMs = performance.now() - startedMs;
  const used = process.cpuUsage(cpu);
  tookMs.sort((left, right) => left - right);
  const at = (share: number): number =>
    tookMs[Math.min(tookMs.length - 1, Math.floor(tookMs.length * share))] ?? 0;
  return {
    perSecond: (tookMs.length / measuredMs) * 1_000,
    p50Ms: at(0.5),
    p99Ms: at(0.99),
    failed,
    clientCpu: (used.user + used.system) / 1_000 / measuredMs,
  };
}
