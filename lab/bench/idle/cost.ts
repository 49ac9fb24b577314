import { setTimeout as sleep } from "node:timers/promises";
import { cpuMsWithChildren, residentMb, trafficBytes } from "../process-usage.ts";

/** What a node costs while nothing changes. */
export interface IdleCost {
  /** Percent of one core, with the programs that the node starts. */
  readonly cpuPercent: number;
  /** Sent and received, with all headers. */
  readonly bytesPerSecond: number;
  readonly megabytes: number;
}

/** Watches nodes for some minutes. Each must have its own host. */
export async function idleCosts(pids: readonly number[], minutes: number): Promise<IdleCost[]> {
  const [cpuMs, bytes] = [cpuMsWithChildren(pids), pids.map(trafficBytes)];
  const startedMs = performance.now();
  await sleep(minutes * 60_000);
  const elapsedMs = performance.now() - startedMs;
  return cpuMsWithChildren(pids).map((ms, at) => ({
    cpuPercent: (100 * (ms - cpuMs[at]!)) / elapsedMs,
    bytesPerSecond: (1_000 * (trafficBytes(pids[at]!) - bytes[at]!)) / elapsedMs,
    megabytes: residentMb(pids[at]!),
  }));
}

export function describeCost({ cpuPercent, bytesPerSecond, megabytes }: IdleCost): string {
  return `${cpuPercent.toFixed(2)} % of a core, ${bytesPerSecond.toFixed(0)} bytes/s, ${megabytes.toFixed(0)} MB`;
}
