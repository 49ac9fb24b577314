import { spawn } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type HostSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { median, p99, type PartOptions, type Report } from "../figures.ts";
import type { WebServer } from "./published-port.ts";

const NAMES = ["web", "tasks.web"];
const DNSMASQ_PORT = 5353;
/** Latency is measured at this rate, far below the limit of both servers. */
const STEADY_PER_SECOND = 2_000;

interface Server {
  readonly port: number;
  readonly pid: number;
}

interface Figures {
  readonly perSecond: number;
  /** CPU time of the server's main thread per answer. */
  readonly cpuUs: number;
  readonly p99Ms: number;
}

/** Runs dnsperf with these options, and returns its output. */
type Ask = (server: Server, ...options: string[]) => Promise<string>;

/**
 * dnsperf runs in the network of a task. It asks the node's DNS server, and dnsmasq at the same
 * address, in turns.
 */
export async function measureNames(
  { machines }: HostSwarm,
  task: WebServer,
  { rounds, isQuick, say }: PartOptions,
): Promise<Report> {
  say("measuring DNS");
  const { host, node: asked } = machines[1]!;
  const settings = await readFile(`/proc/${task.pid}/root/etc/resolv.conf`, "utf8");
  const address = /nameserver (\S+)/.exec(settings)![1]!;
  const queries = join(host.directory, "queries");
  await writeFile(queries, NAMES.map((name) => `${name} A\n`).join(""));
  const [file, ...args] = host.command([
    ..."dnsmasq --keep-in-foreground --conf-file=/dev/null --no-resolv --no-hosts".split(" "),
    ...["--pid-file", "--bind-interfaces", `--listen-address=${address}`, `--port=${DNSMASQ_PORT}`],
    ...NAMES.map((name) => `--host-record=${name},${task.address}`),
  ]);
  const other = spawn(file, args, { stdio: ["ignore", "ignore", "inherit"] });
  const ours = { port: 53, pid: asked.pid! };
  const theirs = { port: DNSMASQ_PORT, pid: other.pid! };
  const ask: Ask = ({ port }, ...options) =>
    host.run([
      ...["nsenter", `--net=/proc/${task.pid}/ns/net`, "dnsperf", "-d", queries],
      ...["-s", address, "-p", String(port), "-l", isQuick ? "1" : "2", ...options],
    ]);
  const all = { node: [] as Figures[], dnsmasq: [] as Figures[] };
  // This also warms them up.
  for (const server of [ours, theirs]) {
    await waitUntil("DNS answers", async () => answersIn(await ask(server)));
  }
  for (let round = 0; round < rounds; round++) {
    all.node.push(await measure(ask, ours));
    all.dnsmasq.push(await measure(ask, theirs));
  }
  other.kill();
  const both = (key: keyof Figures): [number, number] => [
    median(all.node.map((figures) => figures[key])),
    median(all.dnsmasq.map((figures) => figures[key])),
  ];
  const line = (what: string, key: keyof Figures, digits: number, unit: string): string => {
    const [node, dnsmasq] = both(key).map((value) => `${value.toFixed(digits)}${unit}`);
    return `${`${what}:`.padEnd(44)} node ${node}, dnsmasq ${dnsmasq}`;
  };
  const [node, dnsmasq] = both("perSecond");
  const rows = [
    `${line("DNS answers", "perSecond", 0, "/s")}, ratio ${(node / dnsmasq).toFixed(2)}`,
    line("DNS, CPU time per answer", "cpuUs", 1, " µs"),
    line(`DNS latency at ${STEADY_PER_SECOND}/s, p99`, "p99Ms", 2, " ms"),
  ];
  return { rows, json: { dns: all } };
}

async function measure(ask: Ask, server: Server): Promise<Figures> {
  const cpuNs = async (): Promise<number> =>
    parseInt(await readFile(`/proc/${server.pid}/schedstat`, "utf8"));
  const before = await cpuNs();
  const output = await ask(server);
  const cpuUs = ((await cpuNs()) - before) / 1_000 / answersIn(output);
  const steady = await ask(server, "-v", "-Q", String(STEADY_PER_SECOND));
  const latencies = Array.from(steady.matchAll(/^> NOERROR .* ([\d.]+)$/gm), ([, s]) => Number(s));
  const perSecond = Number(/Queries per second:\s*([\d.]+)/.exec(output)?.[1]);
  return { perSecond, cpuUs, p99Ms: p99(latencies) * 1_000 };
}

/** @throws unless all responses were successful. */
function answersIn(output: string): number {
  const [, count] = /NOERROR (\d+) \(100\.00%\)/.exec(output) ?? [];
  if (count === undefined) throw new Error(`DNS queries failed:\n${output}`);
  return Number(count);
}
