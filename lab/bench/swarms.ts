import { spawn } from "node:child_process";
import { join } from "node:path";
import { type Client, createClient, type TaskJson } from "@waggle/client";
import { waitUntil } from "@waggle/local-swarm/testing";
import { createHosts, type Host, loadTestImage } from "@waggle/test-hosts";
import { buildNode } from "./built-node.ts";

const TIMEOUT_MS = 60_000;

/**
 * A swarm on two hosts with a Docker Engine each. The first host is the manager. A third host outside the swarm is for
 * clients.
 */
export interface ContainerSwarm {
  readonly name: string;
  readonly manager: Host;
  readonly worker: Host;
  readonly client: Host;
  /** Id of the test image. If an image is named by its id, neither orchestrator asks a registry. */
  readonly image: string;
  /** The manager's API. */
  readonly api: Client;
  /** Runs the docker command line against the manager's API. */
  docker(...args: string[]): Promise<string>;
  /** Removes the swarm and its hosts. */
  stop(): Promise<void>;
}

/** Starts Waggle: the built program on each host, on the Node that runs npm. */
export function startWaggle(): Promise<ContainerSwarm> {
  const program = [process.env["npm_node_execpath"] ?? process.execPath, buildNode()[1]!];
  return startOnHosts("Waggle", async (host) => {
    const data = join(host.directory, "waggle");
    const [file, ...args] = host.command([
      ...[...program, "run", "--data-dir", data],
      ...["--listen-addr", `${host.address}:2377`, "--hostname", host.name],
      ...["--engine", host.engineSocket, "--log-level", "error"],
    ]);
    spawn(file, args, { stdio: ["ignore", "ignore", "inherit"] });
    const socket = join(data, "docker.sock");
    const api = createClient({ socketPath: socket });
    try {
      const answer = () => api.info();
      await waitUntil(`the node on ${host.name} to answer`, answer, { timeoutMs: TIMEOUT_MS });
    } finally {
      api.close();
    }
    return socket;
  });
}

/** Starts Docker Swarm: the Engines in swarm mode. */
export function startDockerSwarm(): Promise<ContainerSwarm> {
  return startOnHosts("Docker Swarm", (host) => Promise.resolve(host.engineSocket));
}

/** @param startNode - Resolves to the socket that accepts `docker swarm` commands for the host's node. */
async function startOnHosts(
  name: string,
  startNode: (host: Host) => Promise<string>,
): Promise<ContainerSwarm> {
  const hosts = await createHosts({ count: 3, engines: false, names: ["h1", "h2", "client"] });
  try {
    const [manager, worker, client] = hosts.all as [Host, Host, Host];
    const members = [manager, worker];
    await Promise.all(members.map((host) => host.startEngine()));
    const image = await loadTestImage(members, { programs: ["iperf3"] });
    const [socket, workerSocket] = (await Promise.all(members.map(startNode))) as [string, string];
    const run = (on: Host, to: string, args: string[]): Promise<string> =>
      on.docker(args, { env: { DOCKER_HOST: `unix://${to}` }, timeoutMs: TIMEOUT_MS });
    const docker = (...args: string[]): Promise<string> => run(manager, socket, args);
    await docker("swarm", "init", "--advertise-addr", manager.address);
    const token = (await docker("swarm", "join-token", "--quiet", "worker")).trim();
    const join = ["swarm", "join", "--token", token, `${manager.address}:2377`];
    await run(worker, workerSocket, join);
    const api = createClient({ socketPath: socket });
    const stop = async (): Promise<void> => {
      api.close();
      await hosts.close();
    };
    return { name, manager, worker, client, image, api, docker, stop };
  } catch (error) {
    await hosts.close();
    throw error;
  }
}

/** Returns the service's running tasks that should continue to run. */
export async function runningTasks(swarm: ContainerSwarm, service: string): Promise<TaskJson[]> {
  const tasks = await swarm.api.tasks.list({ filters: { service, "desired-state": "running" } });
  return tasks.filter((task) => task.Status.State === "running");
}

export async function waitForRunning(
  swarm: ContainerSwarm,
  service: string,
  count: number,
): Promise<void> {
  await waitUntil(
    `${count} tasks of ${service} to run`,
    async () => ((await runningTasks(swarm, service)).length === count ? true : undefined),
    { timeoutMs: TIMEOUT_MS },
  );
}

/** Returns the ids of the service's containers on a host, including ended ones. */
export async function containersOf(host: Host, service: string): Promise<string[]> {
  const label = `label=com.docker.swarm.service.name=${service}`;
  const ids = await host.docker(["ps", "--all", "--quiet", "--no-trunc", "--filter", label]);
  return ids.split("\n").filter((id) => id !== "");
}

/** Removes the service and waits until its containers are gone. */
export async function removeService(swarm: ContainerSwarm, service: string): Promise<void> {
  await swarm.docker("service", "rm", service);
  const hosts = [swarm.manager, swarm.worker];
  await waitUntil(
    `the containers of ${service} to be removed`,
    async () => {
      const left = await Promise.all(hosts.map((host) => containersOf(host, service)));
      return left.flat().length === 0 ? true : undefined;
    },
    { timeoutMs: TIMEOUT_MS },
  );
}
