import { execFileSync } from "node:child_process";
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  createTestNode,
  killLeftTasks,
  type LocalNode,
  startCommand,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { onTestFinished } from "vitest";
import { createLoopbackNetwork } from "./loopback-network.ts";

const FIXTURES = join(import.meta.dirname, "..", "fixtures");

export interface StoredSwarm {
  readonly directory: string;
  readonly nodes: readonly LocalNode[];
  /** The command that starts a process in the network of the nodes. */
  readonly launcher: readonly string[];
  /**
   * Returns a further node in the same network, or one of `nodes` with other flags. It is not
   * started.
   */
  node(name: string, ...flags: string[]): LocalNode;
  /** Runs a program in that network, and returns all that it prints, also if it fails. */
  run(line: readonly string[], env?: Readonly<Record<string, string>>): Promise<string>;
  /**
   * Waits until this many tasks of the service were started again. The stored state may still show
   * the old ones as running.
   */
  runningAgain(service: string, replicas: number): Promise<void>;
  close(): Promise<void>;
}

/**
 * Starts the nodes whose data a release has stored, in a network of their own, since their ports
 * are fixed.
 */
export async function openStoredSwarm(
  fixture: string,
  names: readonly string[],
  flagsOf: (name: string) => readonly string[] = () => [],
  addresses: readonly string[] = [],
): Promise<StoredSwarm> {
  const directory = await mkdtemp(join(tmpdir(), "waggle-stored-"));
  execFileSync("tar", ["-xzf", join(FIXTURES, fixture, "swarm.tgz"), "-C", directory]);
  for (const name of names) renewKeptLogs(join(directory, name, "kept-logs"));
  const network = createLoopbackNetwork(addresses);
  const options = {
    directory,
    launcher: network.launcher,
    engine: "none",
    logLevel: "debug",
  } as const;
  const all: LocalNode[] = [];
  const node = (name: string, ...flags: string[]): LocalNode => {
    all.push(createTestNode({ ...options, name, flags }));
    return all.at(-1)!;
  };
  const nodes = names.map((name) => node(name, ...flagsOf(name)));
  const openedAtMs = Date.now();
  const close = async (): Promise<void> => {
    await Promise.all(all.map((node) => node.stop()));
    killLeftTasks(directory);
    network.remove();
    await rm(directory, { recursive: true, force: true });
  };
  try {
    await Promise.all(nodes.map((node) => node.start()));
  } catch (error) {
    await close();
    throw error;
  }
  return {
    directory,
    nodes,
    launcher: network.launcher,
    node,
    run: async (line, env = {}) => {
      const [program, ...args] = [...network.launcher, ...line];
      const { stdout, stderr } = await startCommand(program!, args, { env }).result;
      return stdout + stderr;
    },
    runningAgain: async (service, replicas) => {
      const { client } = nodes[0]!;
      await waitUntil(`${replicas} new tasks of ${service}`, async () => {
        const { ID: id } = await client.services.inspect(service);
        const started = (await client.tasks.list()).filter(
          ({ ServiceID, Status }) =>
            ServiceID === id &&
            Status.State === "running" &&
            Date.parse(Status.Timestamp) >= openedAtMs,
        );
        return started.length === replicas || undefined;
      });
    },
    close,
  };
}

/**
 * Serves a copy of the fixture's bucket `hive` in the swarm's network, until the test ends. It
 * stops the nodes first, because a backup that is due would replace the stored ones.
 *
 * @param flags - Those of `rclone serve s3`.
 */
export async function serveStoredBucket(
  swarm: StoredSwarm,
  fixture: string,
  flags: readonly string[],
): Promise<void> {
  await Promise.all(swarm.nodes.map((node) => node.stop()));
  const buckets = join(swarm.directory, "buckets");
  cpSync(join(FIXTURES, fixture, "bucket"), join(buckets, "hive"), { recursive: true });
  const serve = [
    "rclone",
    "serve",
    "s3",
    buckets,
    "--config=",
    "--auth-key=hive,made-for-this-test",
  ];
  const [program, ...args] = [...swarm.launcher, ...serve, ...flags];
  const s3 = startCommand(program!, args, { timeoutMs: 240_000 });
  onTestFinished(async () => {
    s3.process.kill();
    await s3.result;
  });
}

/** Nodes delete kept logs after a week, and no test may depend on the date. */
function renewKeptLogs(folder: string): void {
  for (const name of existsSync(folder) ? readdirSync(folder) : []) {
    const file = join(folder, name);
    const text = readFileSync(file, "latin1").replace(/"keptAtMs":\d+/, `"keptAtMs":${Date.now()}`);
    writeFileSync(file, text, "latin1");
  }
}
