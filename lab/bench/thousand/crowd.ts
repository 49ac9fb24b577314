import { type ChildProcess, spawn } from "node:child_process";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { type Client, createClient } from "@waggle/client";
import type { Host, Hosts } from "@waggle/test-hosts";
import { addressOf, METRICS_PORT, subnetOf } from "./addresses.ts";
import type { CrowdReport } from "./nodes.ts";

const NODE_FLAGS = [
  "--conditions=@waggle/source",
  // The machine's memory is the limit. With so large a one, V8 would let the heap grow fourfold.
  ...["--max-old-space-size=16384", "--heap-growing-percent=40"],
  // Otherwise V8 collects the whole heap after each 64 MB of buffers.
  "--external-memory-accounted-in-global-limit",
];

/** A node in a crowd. */
export interface CrowdNode {
  readonly hostname: string;
  readonly client: Client;
  readonly metricsUrl: string;
}

/** Many nodes in one process, which has its own host. */
export interface Crowd {
  readonly host: Host;
  readonly process: ChildProcess;
  readonly nodes: readonly CrowdNode[];
  report(command?: "reset"): Promise<CrowdReport>;
}

export interface CrowdOptions {
  /** From 1. */
  readonly number: number;
  readonly count: number;
  /** The nodes that compute kernel rules. `undefined`: none has overlay networks. */
  readonly computing: number | undefined;
}

export function crowdName(number: number): string {
  return `c${number}`;
}

/** Resolves when all nodes run, without a swarm. They end with the host. */
export async function startCrowd(hosts: Hosts, options: CrowdOptions): Promise<Crowd> {
  const { number, count, computing } = options;
  const host = hosts.get(crowdName(number));
  const { directory, name } = host;
  for (const each of hosts.all) {
    const subnet = subnetOf(number);
    const route = each === host ? ["local", subnet, "dev", "lo"] : [subnet, "via", host.address];
    await each.run(["ip", "route", "add", ...route]);
  }
  const [command, ...args] = host.command([
    ...[process.execPath, ...NODE_FLAGS, resolve(import.meta.dirname, "nodes.ts")],
    ...[directory, name, number, count, ...(computing === undefined ? [] : [computing])].map(
      String,
    ),
  ]);
  const child = spawn(command, args, { stdio: ["pipe", "pipe", "inherit"] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string> => {
    const line = await lines.next();
    if (line.done === true) throw new Error(`the process of the crowd ${name} has ended`);
    return line.value;
  };
  await nextLine();
  const nodes = Array.from({ length: count }, (_, at) => ({
    hostname: `${name}-${at}`,
    client: createClient({ socketPath: join(directory, String(at), "docker.sock") }),
    metricsUrl: `http://${addressOf(number, at)}:${METRICS_PORT}/metrics`,
  }));
  const report = async (line = ""): Promise<CrowdReport> => {
    child.stdin.write(`${line}\n`);
    return JSON.parse(await nextLine()) as CrowdReport;
  };
  return { host, process: child, nodes, report };
}
