import type { StepOptions, UsageReading } from "../../executor.ts";
import type { EngineClient } from "./client.ts";
import { pathOf } from "./containers.ts";
import { numberAt } from "./json.ts";

/** Measures a container as `docker stats` does. `undefined` if it does not run. */
export async function readContainerUsage(
  engine: EngineClient,
  name: string,
  { signal }: StepOptions,
): Promise<UsageReading | undefined> {
  const query = { stream: 0, "one-shot": 1 };
  const stats = await engine.call("GET", `${pathOf(name)}/stats`, { query, signal });
  const cpuNanos = numberAt(stats, "cpu_stats", "cpu_usage", "total_usage");
  if (cpuNanos === 0) return undefined;
  const memory = (...path: readonly string[]): number => numberAt(stats, "memory_stats", ...path);
  // The kernel can take back the cache of files. Control groups 1 and 2 have different names for it.
  const cache = memory("stats", "total_inactive_file") || memory("stats", "inactive_file");
  return { cpuMs: cpuNanos / 1e6, memoryBytes: Math.max(0, memory("usage") - cache) };
}
