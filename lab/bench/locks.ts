// Three members of examples/locks beside three of etcd, in turns, and the example's layers apart.
// lab/README.md has the method.
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { findProgram } from "@waggle/test-hosts";
import type { BenchCluster } from "../../packages/raft/benchmarks/clusters/cluster.ts";
import { etcdVersion } from "../../packages/raft/benchmarks/clusters/etcd.ts";
import { installLocks } from "../support/install-locks.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { median, type PartOptions, type Report, textRow } from "./figures.ts";
import { startMembers } from "./locks/members.ts";
import { SYSTEMS } from "./locks/targets.ts";

type Figures = Record<string, number>;

export function missingForLocks(): string | undefined {
  const isInstalled = ["etcd", "etcdctl"].every((name) => findProgram(name) !== undefined);
  return isInstalled ? undefined : "needs etcd (Debian: apt-get install etcd-server etcd-client)";
}

export async function measureLocks({ rounds, isQuick, say }: PartOptions): Promise<Report> {
  await using opened = new AsyncDisposableStack();
  const folder = await temporaryFolder(opened);
  const found = new Map<string, Figures[]>(Object.keys(SYSTEMS).map((name) => [name, []]));
  await installLocks(folder);
  for (let round = 1; round <= rounds; round++) {
    say(`locks: round ${round} beside etcd ${String(await etcdVersion())}`);
    for (const [system, all] of found) {
      const data = await temporaryFolder(opened);
      const cluster = await startMembers(SYSTEMS[system]!, folder, data);
      all.push(await measure(system, cluster, isQuick));
    }
  }
  const rows = Object.keys(found.get("example")![0]!).map((name) => {
    const cells = [...found]
      .filter(([, all]) => name in all[0]!)
      .map(([system, all]) => `${system} ${rounded(median(all.map((figures) => figures[name]!)))}`);
    return textRow(name, cells.join(", "));
  });
  return { rows, json: { locks: Object.fromEntries(found) } };
}

function rounded(value: number): number {
  return Number(value.toPrecision(3));
}

async function measure(system: string, cluster: BenchCluster, isQuick: boolean): Promise<Figures> {
  const program = join(import.meta.dirname, "locks/clients.ts");
  const args = [program, system, cluster.clientPorts.join(), isQuick ? "200" : "3000"];
  try {
    const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 300_000 });
    return JSON.parse(stdout) as Figures;
  } finally {
    await cluster.stop();
  }
}
