import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { type CommandOptions, createHosts, type Host, type Hosts } from "@waggle/test-hosts";
import { formSwarm, type LocalNode, type LocalNodeOptions } from "../index.ts";
import { foldersInMemory, forgetBoot } from "./reboot.ts";
import { createTestNode } from "./test-node.ts";
import { waitUntil } from "./wait-until.ts";

/** A machine of the swarm: a host with a Docker Engine and a node. */
export interface Machine {
  readonly host: Host;
  readonly node: LocalNode;
  readonly isManager: boolean;
}

export interface HostSwarmOptions extends Pick<LocalNodeOptions, "flags" | "keepsTasks"> {
  readonly managers: number;
  readonly workers: number;
  /** Whether the managers run containers. Default: they do. */
  readonly managersHaveEngines?: boolean;
  /** Flags of `dockerd`. */
  readonly engineFlags?: readonly string[];
}

const SWARM_PORT = 2377;

/** A swarm on several hosts with a Docker Engine each. `start` starts the nodes. */
export class HostSwarm {
  readonly hosts: Hosts;
  /** Managers first. */
  readonly machines: readonly Machine[];
  readonly #nodeIds = new Map<Machine, string>();

  private constructor(
    hosts: Hosts,
    { managers, managersHaveEngines = true, ...nodeOptions }: Omit<HostSwarmOptions, "workers">,
  ) {
    this.hosts = hosts;
    this.machines = hosts.all.map((host, index) => ({
      host,
      node: createTestNode({
        ...nodeOptions,
        name: host.name,
        directory: host.directory,
        launcher: host.command([]),
        listenAddress: `${host.address}:${SWARM_PORT}`,
        engine: index < managers && !managersHaveEngines ? "none" : host.engineSocket,
      }),
      isManager: index < managers,
    }));
  }

  /** @throws if this machine does not support such hosts. */
  static async create({
    workers,
    engineFlags = [],
    ...options
  }: HostSwarmOptions): Promise<HostSwarm> {
    const count = options.managers + workers;
    return new HostSwarm(await createHosts({ count, engines: true, engineFlags }), options);
  }

  /** The machines with a running node. */
  get running(): readonly Machine[] {
    return this.machines.filter(({ node }) => node.pid !== undefined);
  }

  /** Starts a node on every host, and creates a swarm with them. */
  async start(): Promise<void> {
    await Promise.all(this.machines.map(({ node }) => node.start()));
    const nodesOf = (isManager: boolean): LocalNode[] =>
      this.machines.filter((machine) => machine.isManager === isManager).map(({ node }) => node);
    await formSwarm(nodesOf(true), nodesOf(false));
    for (const machine of this.machines) {
      const { Swarm: swarm } = await machine.node.client.info();
      this.#nodeIds.set(machine, swarm.NodeID);
    }
  }

  /** Runs the docker command line with a running manager, and resolves to its output. */
  async docker(args: readonly string[], options: CommandOptions = {}): Promise<string> {
    const manager = this.running.find(({ isManager }) => isManager);
    if (manager === undefined) throw new Error("no manager runs");
    const env = { DOCKER_HOST: `unix://${manager.node.socketPath}`, ...options.env };
    return manager.host.docker(args, { ...options, env });
  }

  /** Stops a machine as a power failure does. */
  async crash(machine: Machine): Promise<void> {
    const exited = machine.node.exited();
    await machine.host.crash();
    await exited;
    await this.#clearMemory(machine);
    await forgetBoot(machine.node);
  }

  /** Starts a crashed machine. A manager has found the leader when this resolves. */
  async restart({ host, node, isManager }: Machine): Promise<void> {
    await host.reconnect();
    await host.startEngine();
    await node.start();
    if (isManager) await waitUntil("a leader", () => node.client.nodes.list());
  }

  /** Stops everything at once, and removes the hosts. */
  async close(): Promise<void> {
    await this.hosts.close();
    await Promise.all(this.machines.map((machine) => this.#clearMemory(machine)));
  }

  /** The files in memory with the secrets and configs of tasks. */
  async filesInMemory(): Promise<string[]> {
    const found = [...this.#nodeIds.values()].flatMap((id) => [
      `/run/waggle-${id}`,
      `/dev/shm/waggle-${id}`,
    ]);
    return (await Promise.all(found.map(listFolder))).flat();
  }

  /** A killed node leaves its files in memory. */
  async #clearMemory(machine: Machine): Promise<void> {
    const id = this.#nodeIds.get(machine);
    const folders = id === undefined ? [] : await foldersInMemory(id);
    await Promise.all(folders.map((path) => rm(path, { recursive: true, force: true })));
  }
}

async function listFolder(path: string): Promise<string[]> {
  const names = await readdir(path, { recursive: true }).catch(() => []);
  return names.map((name) => join(path, name));
}
