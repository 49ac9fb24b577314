import type { BenchCluster } from "./clusters/cluster.ts";
import type { LoadReport } from "./load/order.ts";
import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { etcdctl, startEtcd } from "./clusters/etcd.ts";
import { startWaggle } from "./clusters/waggle.ts";
import { runLoad } from "./load/run-load.ts";
import { median } from "./statistics.ts";

/** What to measure. */
export interface ThroughputOptions {
  /** On the disk that is measured. */
  readonly directory: string;
  readonly rounds: number;
  readonly measureMs: number;
  readonly kinds: readonly ("write" | "read")[];
  /** Numbers of concurrent clients. */
  readonly levels: readonly number[];
  readonly systems: readonly BenchCluster["name"][];
  readonly onProgress: (line: string) => void;
}

/** Medians over the rounds. */
export interface Throughput {
  readonly system: BenchCluster["name"];
  readonly kind: "write" | "read";
  readonly clients: number;
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly failed: number;
  readonly clientCpu: number;
}

export const VALUE_BYTES = 256;
export const KEYS = 10_000;
/** Connections that so many clients share: both systems get the same. */
export function connectionsFor(clients: number): number {
  return Math.min(clients, 12);
}

const start = { waggle: (directory: string) => startWaggle({ directory }), etcd: startEtcd };

/**
 * Rounds take turns between the systems; each is alone on the machine, with a fresh cluster on an
 * empty directory.
 */
export async function measureThroughput(
  options: ThroughputOptions,
): Promise<readonly Throughput[]> {
  const found = new Map<string, { readonly what: Throughput; readonly reports: LoadReport[] }>();
  for (let round = 1; round <= options.rounds; round += 1) {
    for (const system of options.systems) {
      const directory = await mkdtemp(join(options.directory, `${system}-`));
      const cluster = await start[system](directory);
      try {
        for (const kind of options.kinds) {
          for (const clients of options.levels) {
            const report = await measureOnce(cluster, { kind, clients, options });
            const per = report.perSecond.toFixed(0);
            options.onProgress(
              `round ${round}: ${system} ${kind}s, ${clients} clients: ${per}/s, p99 ${report.p99Ms.toFixed(1)} ms`,
            );
            const name = `${system} ${kind} ${clients}`;
            const what = { system, kind, clients, ...report };
            const entry = found.get(name) ?? { what, reports: [] };
            entry.reports.push(report);
            found.set(name, entry);
          }
        }
      } finally {
        await cluster.stop();
        await rm(directory, { recursive: true, force: true });
      }
    }
  }
  return [...found.values()].map(({ what, reports }) => ({ ...what, ...medianOf(reports) }));
}

function measureOnce(
  cluster: BenchCluster,
  about: {
    readonly kind: "write" | "read";
    readonly clients: number;
    readonly options: ThroughputOptions;
  },
): Promise<LoadReport> {
  const { kind, clients, options } = about;
  return runLoad({
    system: cluster.name,
    // Writes go to the leader, since there they end anyway; reads to all members, which all can
    // serve them.
    ports: kind === "write" ? cluster.clientPorts.slice(0, 1) : cluster.clientPorts,
    kind,
    clients,
    connections: connectionsFor(clients),
    warmUpMs: Math.min(1_000, options.measureMs / 2),
    measureMs: options.measureMs,
    valueBytes: VALUE_BYTES,
    keys: KEYS,
  });
}

function medianOf(reports: readonly LoadReport[]): LoadReport {
  const of = (pick: (report: LoadReport) => number): number => median(reports.map(pick));
  return {
    perSecond: of(({ perSecond }) => perSecond),
    p50Ms: of(({ p50Ms }) => p50Ms),
    p99Ms: of(({ p99Ms }) => p99Ms),
    failed: reports.reduce((sum, { failed }) => sum + failed, 0),
    clientCpu: of(({ clientCpu }) => clientCpu),
  };
}

/**
 * What etcd's own load tool says of the same cluster: it sends at most a fixed rate, so its verdict
 * is a lower bound.
 */
export async function checkPerf(directory: string): Promise<string> {
  const place = await mkdtemp(join(directory, "etcd-"));
  const cluster = await startEtcd(place);
  try {
    return withoutProgress(await etcdctl(cluster.clientPorts, ["check", "perf", "--load", "l"]));
  } catch (error) {
    // It exits with 1 when the load was not reached, and says so on its standard output.
    return withoutProgress((error as { stdout?: string }).stdout ?? String(error));
  } finally {
    await cluster.stop();
    await rm(place, { recursive: true, force: true });
  }
}

/** Its progress is one long line of percentages. */
function withoutProgress(text: string): string {
  const lines = text.split("\n").filter((line) => !line.includes("%"));
  return lines.join("\n").trim();
}
