import type { Client, TaskJson } from "@waggle/client";
import {
  HostSwarm,
  type Orchestrator,
  type SwarmNode,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { type Host, loadTestImage } from "@waggle/test-hosts";
import { installNode } from "./built-node.ts";

const TIMEOUT_MS = 60_000;

/** A manager and a worker, with a Docker Engine each. */
export interface ContainerSwarm {
  readonly name: string;
  readonly manager: Host;
  readonly worker: Host;
  /** Id of the test image. If an image is named by its id, neither orchestrator asks a registry. */
  readonly image: string;
  /** The manager's API. */
  readonly api: Client;
  /** Runs the docker command line against the manager's API. */
  docker(...args: string[]): Promise<string>;
}

/** The hosts are removed with `opened`. */
export async function startContainerSwarm(
  orchestrator: Orchestrator<SwarmNode>,
  opened: AsyncDisposableStack,
): Promise<ContainerSwarm> {
  const nodes = { orchestrator, program: installNode, logLevel: "error", keepsTasks: true };
  const swarm = opened.use(await HostSwarm.create({ managers: 1, workers: 1, ...nodes }));
  const image = await loadTestImage(swarm.hosts.all, { programs: ["iperf3"] });
  await swarm.start();
  const [manager, worker] = swarm.hosts.all as [Host, Host];
  const api = swarm.machines[0]!.node.client;
  // As in Docker Swarm, which ignores this field. The part `encryption` measures its cost.
  await api.swarm.update((spec) => ({ ...spec, EncryptNetworks: false }));
  const docker = (...args: string[]) => swarm.docker(args, { timeoutMs: TIMEOUT_MS });
  return { name: orchestrator.name, manager, worker, image, api, docker };
}

/** Returns the service's running tasks that should continue to run. */
export async function runningTasks(swarm: ContainerSwarm, service: string): Promise<TaskJson[]> {
  const tasks = await swarm.api.tasks.list({ filters: { service, "desired-state": "running" } });
  return tasks.filter((task) => task.Status.State === "running");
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
  await waitUntil(`the containers of ${service} to be removed`, async () => {
    const left = await Promise.all(hosts.map((host) => containersOf(host, service)));
    return left.flat().length === 0 || undefined;
  });
}
