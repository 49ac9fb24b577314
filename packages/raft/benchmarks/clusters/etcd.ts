import { type ChildProcess, execFile, spawn } from "node:child_process";
import { createServer } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import type { BenchCluster } from "./cluster.ts";

const run = promisify(execFile);
const host = "127.0.0.1";
const START_TIMEOUT_MS = 20_000;

/** Debian's packages that hold etcd's server and its own load tool. */
export const ETCD_PACKAGES = ["etcd-server", "etcd-client"] as const;

/** What `etcd --version` says first; undefined where there is none. */
export async function etcdVersion(): Promise<string | undefined> {
  try {
    const { stdout } = await run("etcd", ["--version"]);
    await run("etcdctl", ["version"], { env: { ...process.env, ETCDCTL_API: "3" } });
    return stdout.split("\n")[0]?.replace("etcd Version: ", "");
  } catch {
    return undefined;
  }
}

/** Ports that were free just now. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  const ports = await Promise.all(
    servers.map(
      (server) =>
        new Promise<number>((resolve, reject) => {
          server.once("error", reject);
          server.listen(0, host, () => {
            const address = server.address();
            resolve(typeof address === "object" && address !== null ? address.port : 0);
          });
        }),
    ),
  );
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}

/** Runs `etcdctl` of the third API against members. */
export async function etcdctl(ports: readonly number[], args: readonly string[]): Promise<string> {
  const endpoints = ports.map((port) => `${host}:${port}`).join(",");
  const { stdout } = await run("etcdctl", ["--endpoints", endpoints, ...args], {
    env: { ...process.env, ETCDCTL_API: "3" },
    maxBuffer: 16_777_216,
  });
  return stdout;
}

/**
 * Starts three members of etcd with its defaults, and waits for a leader. With `https`, they
 * encrypt among themselves.
 */
export async function startEtcd(
  directory: string,
  peers: "http" | "https" = "http",
): Promise<BenchCluster> {
  const ports = await freePorts(6);
  const names = [0, 1, 2];
  const cluster = names.map((at) => `m${at}=${peers}://${host}:${ports[at]!}`).join(",");
  const children = names.map((at) => {
    const peer = `${peers}://${host}:${ports[at]!}`;
    const client = `http://${host}:${ports[at + 3]!}`;
    const args = ["--name", `m${at}`, "--data-dir", join(directory, `etcd-${at}`)];
    args.push("--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer);
    args.push("--listen-client-urls", client, "--advertise-client-urls", client);
    args.push("--initial-cluster", cluster, "--initial-cluster-state", "new");
    args.push("--log-level", "error", "--logger", "zap", "--quota-backend-bytes", "8589934592");
    if (peers === "https") args.push("--peer-auto-tls");
    return spawn("etcd", args, { stdio: "ignore" });
  });
  const clientPorts = ports.slice(3);
  try {
    const leader = await leaderOf(clientPorts);
    const order = names.toSorted(
      (left, right) => Number(right === leader) - Number(left === leader),
    );
    return {
      name: "etcd",
      clientPorts: order.map((at) => clientPorts[at]!),
      stop: () => stopAll(children),
    };
  } catch (error) {
    await stopAll(children);
    throw error;
  }
}

async function leaderOf(ports: readonly number[]): Promise<number> {
  const deadlineMs = performance.now() + START_TIMEOUT_MS;
  for (;;) {
    try {
      const text = await etcdctl(ports, ["endpoint", "status", "-w", "json"]);
      const found = JSON.parse(text) as {
        Status: { leader?: number; header: { member_id: number } };
      }[];
      const at = found.findIndex(({ Status }) => Status.leader === Status.header.member_id);
      if (found.length === ports.length && at >= 0) return at;
    } catch (error) {
      if (performance.now() > deadlineMs) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

export async function stopAll(children: readonly ChildProcess[]): Promise<void> {
  await Promise.all(
    children.map(
      (child) =>
        new Promise<void>((resolve) => {
          if (child.exitCode !== null || child.signalCode !== null) resolve();
          child.once("exit", () => {
            resolve();
          });
          child.kill("SIGKILL");
        }),
    ),
  );
}
