import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { type CommandOptions, createHosts, type Host, type Hosts } from "@waggle/test-hosts";
import type { LocalNode, LocalNodeOptions } from "../index.ts";
import { type Machine, type Orchestrator, type SwarmNode, WAGGLE } from "./orchestrator.ts";
import { foldersInMemory, forgetBoot } from "./reboot.ts";
import { swarmNodeProgram } from "./test-node.ts";
import { waitUntil } from "./wait-until.ts";

type NodeOptions = Partial<LocalNodeOptions>;

export interface HostSwarmOptions<Node extends SwarmNode = LocalNode> extends Pick<
  LocalNodeOptions,
  "flags" | "keepsTasks" | "logLevel"
> {
  /** The hosts of the nodes are `h1`, `h2`, …, managers first. */
  readonly managers: number;
  readonly workers: number;
  /** Names of further hosts, which get no node. */
  readonly clients?: readonly string[];
  /** Default: `WAGGLE`. Another orchestrator may ignore the options for `swarm-node`. */
  readonly orchestrator?: Orchestrator<Node>;
  /** Names of the hosts that have a Docker Engine. Default: all. */
  readonly engines?: readonly string[];
  /** Flags of `dockerd`. */
  readonly engineFlags?: readonly string[];
  /** The `PATH` of the Engines of hosts, by their names. Default: that of this process. */
  readonly enginePaths?: Readonly<Record<string, string>> | undefined;
  /** Names of the hosts that get their own `/etc`, as an sshd needs. Default: none. */
  readonly ownFiles?: readonly string[];
  /** The memory of hosts, by their names. Default: no limits. */
  readonly memoryBytes?: Readonly<Record<string, number>>;
  /**
   * Returns the command of `swarm-node`. It may install the program in `folder`, which is removed
   * with the hosts. Default: the program of this repository.
   */
  readonly program?: (folder: string) => readonly string[] | Promise<readonly string[]>;
  /** Returns the options in which the node of one host differs from the others. */
  readonly nodeOptions?: (
    machine: Omit<Machine, "node">,
    program: readonly string[],
  ) => NodeOptions | Promise<NodeOptions>;
}

export interface FormOptions {
  /** If false, the workers stay outside of the swarm. Default: true. */
  readonly joinsWorkers?: boolean;
}

/** A swarm with one node on each of several hosts. `start` starts the nodes. */
export class HostSwarm<Node extends SwarmNode = LocalNode> implements AsyncDisposable {
  readonly hosts: Hosts;
  /** Managers first. */
  readonly machines: readonly Machine<Node>[];
  readonly orchestrator: Orchestrator<Node>;
  /** The command of `swarm-node`. */
  readonly program: readonly string[];
  readonly #nodeIds = new Map<Host, string>();

  private constructor(
    parts: Pick<HostSwarm<Node>, "hosts" | "machines" | "orchestrator" | "program">,
  ) {
    this.hosts = parts.hosts;
    this.machines = parts.machines;
    this.orchestrator = parts.orchestrator;
    this.program = parts.program;
  }

  /** @throws if this machine does not support such hosts. Then nothing is left. */
  static async create<Node extends SwarmNode = LocalNode>({
    managers,
    workers,
    clients = [],
    // The cast is safe: without this option, the type parameter `Node` defaults to `LocalNode`.
    orchestrator = WAGGLE as Orchestrator<SwarmNode> as Orchestrator<Node>,
    engines,
    engineFlags = [],
    enginePaths,
    ownFiles = [],
    memoryBytes,
    program: install = swarmNodeProgram,
    nodeOptions,
    ...common
  }: HostSwarmOptions<Node>): Promise<HostSwarm<Node>> {
    const members = Array.from({ length: managers + workers }, (_, index) => `h${index + 1}`);
    const names = [...members, ...clients];
    const hosts = await createHosts({
      count: names.length,
      names,
      engines: !engines,
      engineFlags,
      enginePaths,
      ownFiles,
      memoryBytes,
    });
    try {
      await Promise.all((engines ?? []).map((name) => hosts.get(name).startEngine()));
      const program = await install(join(hosts.get("h1").directory, "program"));
      const machines: Machine<Node>[] = [];
      for (const [index, name] of members.entries()) {
        const [host, isManager] = [hosts.get(name), index < managers];
        const engine = (engines ?? names).includes(name) ? host.engineSocket : "none";
        const own = await nodeOptions?.({ host, isManager }, program);
        const node = await orchestrator.createNode(host, { ...common, program, engine, ...own });
        machines.push({ host, node, isManager });
      }
      return new HostSwarm({ hosts, machines, orchestrator, program });
    } catch (error) {
      await hosts.close();
      throw error;
    }
  }

  get managers(): readonly Machine<Node>[] {
    return this.machines.filter(({ isManager }) => isManager);
  }

  get workers(): readonly Machine<Node>[] {
    return this.machines.filter(({ isManager }) => !isManager);
  }

  /** The machines with a running node. */
  get running(): readonly Machine<Node>[] {
    return this.machines.filter(({ node }) => node.isRunning);
  }

  /** Starts all nodes, and creates a swarm with them. */
  async start(options?: FormOptions): Promise<void> {
    await Promise.all(this.machines.map(({ node }) => node.start()));
    await this.form(options);
  }

  /** Creates a swarm with nodes that the caller has started. */
  async form({ joinsWorkers = true }: FormOptions = {}): Promise<void> {
    const workers = joinsWorkers ? this.workers : [];
    await this.orchestrator.form(this.managers, workers);
    for (const { host, node } of [...this.managers, ...workers]) {
      this.#nodeIds.set(host, (await node.client.info()).Swarm.NodeID);
    }
  }

  /** Runs the docker command line with a running manager, and resolves to its output. */
  async docker(args: readonly string[], options: CommandOptions = {}): Promise<string> {
    const manager = this.running.find(({ isManager }) => isManager);
    if (manager === undefined) throw new Error("no manager runs");
    const env = { DOCKER_HOST: `unix://${manager.node.socketPath}`, ...options.env };
    return manager.host.docker(args, { ...options, env });
  }

  /** Stops a machine of Waggle as a power failure does. */
  async crash({ host, node }: Machine): Promise<void> {
    const exited = node.exited();
    await host.crash();
    await exited;
    await this.#clearMemory(host);
    await forgetBoot(node);
  }

  /**
   * Starts a crashed machine that has an Engine. A manager has found the leader when this resolves.
   */
  async restart({ host, node, isManager }: Machine): Promise<void> {
    await host.reconnect();
    await host.startEngine();
    await node.start();
    if (isManager) await waitUntil("a leader", () => node.client.nodes.list());
  }

  /** Kills everything immediately, and removes the hosts. */
  async close(): Promise<void> {
    await this.hosts.close();
    await Promise.all(this.machines.map(({ host }) => this.#clearMemory(host)));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** The files in memory with the secrets and configs of tasks. */
  async filesInMemory(): Promise<string[]> {
    const found = [...this.#nodeIds.values()].flatMap((id) => [
      `/run/waggle-${id}`,
      `/dev/shm/waggle-${id}`,
    ]);
    return (await Promise.all(found.map(listFolder))).flat();
  }

  /** Removes the in-memory files that a killed node leaves behind. */
  async #clearMemory(host: Host): Promise<void> {
    const id = this.#nodeIds.get(host);
    const folders = id === undefined ? [] : await foldersInMemory(id);
    await Promise.all(folders.map((path) => rm(path, { recursive: true, force: true })));
  }
}

async function listFolder(path: string): Promise<string[]> {
  const names = await readdir(path, { recursive: true }).catch(() => []);
  return names.map((name) => join(path, name));
}
