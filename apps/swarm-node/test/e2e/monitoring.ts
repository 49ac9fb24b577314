import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type LocalNode, startCommand } from "@waggle/local-swarm/testing";

/** The alert rules and the Grafana dashboard. */
export const MONITORING = join(import.meta.dirname, "../../../../examples/monitoring");

export const METRICS_FLAGS = ["--metrics-addr", "127.0.0.1:0"];

/** Where a node with {@link METRICS_FLAGS} serves its metrics. */
export function metricsUrl({ logFile }: LocalNode): string {
  return [...readFileSync(logFile, "utf8").matchAll(/"url":"([^"]+\/metrics)"/g)].at(-1)![1]!;
}

export async function scrape(node: LocalNode): Promise<string> {
  // The node closes idle connections, maybe just as the next request is sent.
  return (await fetch(metricsUrl(node), { headers: { connection: "close" } })).text();
}

/** @throws if promtool finds a problem. */
export async function promtool(args: readonly string[], input?: string): Promise<void> {
  const { code, stdout, stderr } = await startCommand("promtool", args, { input }).result;
  if (code !== 0) throw new Error(`promtool ${args.join(" ")}: ${stdout}${stderr}`);
}
