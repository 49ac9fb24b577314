import { dirname } from "node:path";
import {
  createDocker,
  lines,
  type LocalNode,
  startCommand,
  swarmNodeProgram,
} from "@waggle/local-swarm/testing";
import { systemDisk } from "@waggle/node/internal";
import { type Identity, readIdentity } from "@waggle/node/internal/maintenance";
import { expect } from "vitest";
import { unlockIdentity } from "../../../../packages/node/src/base/identity/identity-file.ts";

/**
 * Runs the docker command line with a node. The words are separated by spaces. Rejects with the
 * error output.
 */
export async function docker(node: LocalNode, words: string, input?: string): Promise<string> {
  const options = { directory: dirname(node.dataDirectory), socketPath: node.socketPath, input };
  return (await createDocker(options).run(...words.split(" "))).trim();
}

/** The same with `swarm-node`. */
export async function swarmNode(node: LocalNode, words: string, input?: string): Promise<string> {
  const [program, ...args] = [
    ...swarmNodeProgram(),
    ...words.split(" "),
    `--socket=${node.socketPath}`,
  ];
  const { code, stdout, stderr } = await startCommand(program, args, { input }).result;
  if (code !== 0) throw new Error(stderr);
  return stdout.trim();
}

/** Repeats `read` until the expectation holds. */
export function eventually<T>(read: () => T): ReturnType<typeof expect.poll<T>> {
  return expect.poll(read, { timeout: 90_000, interval: 250 });
}

/** One column of `docker node ls`, in the order of the nodes' names. */
export async function nodeColumn(manager: LocalNode, column: string): Promise<string> {
  return lines(await docker(manager, `node ls --format {{.${column}}}`)).join(" ");
}

export function info(node: LocalNode, field: string): Promise<string> {
  return docker(node, `info --format {{.Swarm.${field}}}`);
}

/** The words after `docker` with which a node joins. */
export async function joinCommand(manager: LocalNode, role: string): Promise<string> {
  return /swarm join --token \S+ \S+/.exec(await docker(manager, `swarm join-token ${role}`))![0];
}

/** Waits until the Raft group has this number of voters. */
export async function untilVoters(manager: LocalNode, count: number): Promise<void> {
  await eventually(async () => (await manager.client.info()).Swarm.Raft?.Voters).toBe(count);
}

/**
 * Waits until all replicas of a new global service run, which proves a session of each of these
 * nodes.
 */
export async function untilServing(manager: LocalNode, name: string, nodes: number): Promise<void> {
  await eventually(() => docker(manager, "node ls --quiet")).not.toBe("");
  await docker(manager, `service create --detach --name ${name} --mode global process sleep 1000`);
  const states = () =>
    docker(manager, `service ps --filter desired-state=running --format {{.CurrentState}} ${name}`);
  await eventually(async () => (await states()).match(/^Running/gm)?.length).toBe(nodes);
}

export async function kill(...nodes: LocalNode[]): Promise<void> {
  const exited = nodes.map((node) => node.exited());
  for (const node of nodes) node.signal("SIGKILL");
  await Promise.all(exited);
}

export async function start(...nodes: LocalNode[]): Promise<void> {
  await Promise.all(nodes.map((node) => node.start()));
}

export async function identityOf(node: LocalNode): Promise<Identity> {
  return unlockIdentity((await readIdentity(systemDisk, node.dataDirectory))!);
}
