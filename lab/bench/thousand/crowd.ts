import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { join, resolve } from "node:path";
import { type Client, createClient } from "@waggle/client";
import type { Host } from "@waggle/test-hosts";

const FIRST_PORT = 10_000;
const FIRST_METRICS_PORT = 20_000;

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
}

/** Resolves when all nodes run, without a swarm. They end with the host. */
export async function startCrowd(host: Host, count: number): Promise<Crowd> {
  const { directory, name, address } = host;
  const [command, ...args] = host.command([
    ...[process.execPath, "--conditions=@waggle/source", resolve(import.meta.dirname, "nodes.ts")],
    ...[directory, name, address, FIRST_PORT, FIRST_METRICS_PORT, count].map(String),
  ]);
  const child = spawn(command, args, { stdio: ["pipe", "pipe", "inherit"] });
  await Promise.race([once(child.stdout, "data"), once(child, "exit")]);
  if (child.exitCode !== null || child.signalCode !== null) {
    throw new Error(`the nodes of ${name} did not start`);
  }
  const nodes = Array.from({ length: count }, (_, at) => ({
    hostname: `${name}-${at}`,
    client: createClient({ socketPath: join(directory, String(at), "docker.sock") }),
    metricsUrl: `http://${address}:${FIRST_METRICS_PORT + at}/metrics`,
  }));
  return { host, process: child, nodes };
}
