// Three members of examples/locks beside three of etcd, in turns. The example's README has the
// method.
import { execFile, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { findProgram } from "@waggle/test-hosts";
import type { BenchCluster } from "../../packages/raft/benchmarks/clusters/cluster.ts";
import {
  etcdVersion,
  freePorts,
  startEtcd,
  stopAll,
} from "../../packages/raft/benchmarks/clusters/etcd.ts";
import { installLocks } from "../support/install-locks.ts";
import { sendRequest } from "../support/send-request.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { median, type PartOptions, type Report, textRow } from "./figures.ts";
import { type System, TARGETS } from "./locks/targets.ts";

type Figures = Record<string, number>;

export function missingForLocks(): string | undefined {
  const isInstalled = ["etcd", "etcdctl"].every((name) => findProgram(name) !== undefined);
  return isInstalled ? undefined : "needs etcd (Debian: apt-get install etcd-server etcd-client)";
}

export async function measureLocks({ rounds, isQuick, say }: PartOptions): Promise<Report> {
  await using opened = new AsyncDisposableStack();
  const folder = await temporaryFolder(opened);
  const found = new Map<System, Figures[]>(
    Object.keys(TARGETS).map((name) => [name as System, []]),
  );
  await installLocks(folder);
  for (let round = 1; round <= rounds; round++) {
    say(`locks: round ${round} beside etcd ${String(await etcdVersion())}`);
    for (const [system, all] of found) {
      const data = await temporaryFolder(opened);
      const cluster = await (system === "example"
        ? startLocks(folder, data)
        : startEtcd(data, "https"));
      all.push(await measure(system, cluster, isQuick));
    }
  }
  const rows = Object.keys(found.get("example")![0]!).map((name) => {
    const cells = [...found].map(
      ([system, all]) => `${system} ${rounded(median(all.map((figures) => figures[name]!)))}`,
    );
    return textRow(name, cells.join(", "));
  });
  return { rows, json: { locks: Object.fromEntries(found) } };
}

function rounded(value: number): number {
  return Number(value.toPrecision(3));
}

async function measure(system: System, cluster: BenchCluster, isQuick: boolean): Promise<Figures> {
  const program = join(import.meta.dirname, "locks/clients.ts");
  const args = [program, system, cluster.clientPorts.join(), isQuick ? "200" : "3000"];
  try {
    const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 300_000 });
    return JSON.parse(stdout) as Figures;
  } finally {
    await cluster.stop();
  }
}

async function startLocks(folder: string, data: string): Promise<BenchCluster> {
  const ports = await freePorts(6);
  const [httpPorts, seeds] = [ports.slice(0, 3), ports.slice(3).map((port) => `127.0.0.1:${port}`)];
  const env = { ...process.env, LOCKS_SECRET: randomUUID() };
  const members = httpPorts.map((port, at) => {
    const own = [`--id=${at + 1}`, `--http=127.0.0.1:${port}`, `--gossip=${seeds[at]!}`];
    const args = [
      "member.ts",
      ...own,
      "--founders=1,2,3",
      `--join=${seeds.join()}`,
      `--data=${data}`,
    ];
    return spawn(process.execPath, args, {
      cwd: folder,
      env,
      stdio: ["ignore", "ignore", "inherit"],
    });
  });
  const stop = () => stopAll(members);
  for (const endMs = performance.now() + 30_000; performance.now() < endMs;) {
    await sleep(100);
    const asked = httpPorts.map((port) => sendRequest({ host: "127.0.0.1", port }, "GET /members"));
    const [answer] = await Promise.all(asked).catch(() => []);
    if (answer?.status !== 200) continue;
    const { leader } = JSON.parse(answer.body) as { leader: number };
    return {
      name: "waggle",
      clientPorts: [...httpPorts.splice(leader - 1, 1), ...httpPorts],
      stop,
    };
  }
  await stop();
  throw new Error("the members of examples/locks elected no leader");
}
