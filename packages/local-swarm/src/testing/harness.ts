import { readFileSync, readlinkSync, readdirSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type {
  Change,
  Client,
  InfoJson,
  NodeJson,
  ServiceJson,
  ServiceSpecJson,
  TaskJson,
} from "@waggle/client";
import { formSwarm, type LocalNode, type LocalNodeOptions } from "../index.ts";
import { createTestNode } from "./test-node.ts";
import { createNetworkLab, labHost } from "./network-lab.ts";
import { waitUntil } from "./wait-until.ts";

export interface TestSwarmOptions {
  /** Without managers no swarm is created. The test starts the nodes itself. */
  readonly managers: number;
  readonly workers: number;
  /** Gives each node its own network, so that each can have overlay networks. */
  readonly lab?: boolean;
  /** Log level of the nodes. Default `debug`. */
  readonly logLevel?: string;
  /** A command that starts the managers and workers. Not with `lab`. */
  readonly launcher?: readonly string[];
  /**
   * The command of `swarm-node` for the managers and workers. Default: the program of this
   * repository.
   */
  readonly program?: readonly string[];
  /** Further options of `swarm-node run` for the managers and workers. */
  readonly flags?: readonly string[];
}

/** A process that sleeps until it gets a signal. */
export const SLEEPER: readonly string[] = [process.execPath, "-e", "setInterval(() => {}, 1e6)"];

export interface ProcessOptions {
  /** Default: 1. */
  readonly replicas?: number;
  readonly constraint?: readonly string[];
}

/** The user of the test and its nodes, for a process that uses the test's private files. */
export const NODE_USER: string = [process.getuid?.(), process.getgid?.()].join(":");

/** The spec of a service of plain processes. */
export function processSpec(
  name: string,
  args: readonly string[],
  { replicas = 1, constraint }: ProcessOptions = {},
): ServiceSpecJson {
  return {
    Name: name,
    TaskTemplate: {
      ContainerSpec: { Image: "process", Args: args },
      Placement: { Constraints: constraint },
    },
    Mode: { Replicated: { Replicas: replicas } },
  };
}

/**
 * The listen address of test nodes. A node needs its port again after a restart, so concurrent
 * tests use different IP addresses and cannot take it.
 */
export const LISTEN_ADDRESS: string = (process.env["TEST_HOST"] ?? "127.0.0.1") + ":0";

export async function startSwarm(options: TestSwarmOptions): Promise<TestSwarm> {
  const directory = await mkdtemp(join(tmpdir(), "waggle-e2e-"));
  const swarm = new TestSwarm(directory, options);
  try {
    await swarm.start();
  } catch (error) {
    await swarm.stop();
    throw error;
  }
  return swarm;
}

/**
 * Starts a swarm whose dashboards use ephemeral ports. With the default port, another test's
 * manager could take it from a killed one.
 */
export function startDashboardSwarm(managers: number, workers: number): Promise<TestSwarm> {
  const flags = ["--dashboard-addr=0", "--engine=none"];
  return startSwarm({ managers, workers, logLevel: "info", flags });
}

/**
 * A real swarm for one test file, with its own processes, sockets and disks. `stop` removes
 * everything.
 */
export class TestSwarm implements AsyncDisposable {
  readonly managers: readonly LocalNode[];
  readonly workers: readonly LocalNode[];
  /** Contains the nodes' data and logs. `stop` deletes it. */
  readonly directory: string;
  readonly #options: TestSwarmOptions;
  readonly #lab: { remove(): void } | undefined;
  readonly #further: LocalNode[] = [];
  readonly #ids = new Map<LocalNode, string>();

  constructor(directory: string, options: TestSwarmOptions) {
    this.directory = directory;
    this.#options = options;
    this.#lab =
      options.lab === true ? createNetworkLab(options.managers + options.workers) : undefined;
    let index = 0;
    const make = (role: string, count: number): LocalNode[] =>
      Array.from({ length: count }, (_, number) =>
        this.#createNode(`${role}-${number + 1}`, {
          launcher: options.launcher ?? [],
          flags: options.flags ?? [],
          ...(options.program && { program: options.program }),
          ...(this.#lab && labHost(index++)),
        }),
      );
    this.managers = make("manager", options.managers);
    this.workers = make("worker", options.workers);
  }

  get nodes(): readonly LocalNode[] {
    return [...this.managers, ...this.workers];
  }

  async start(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.start()));
    if (this.managers.length === 0) return;
    await formSwarm(this.managers, this.workers);
    for (const node of this.nodes) await this.nodeIdOf(node);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /**
   * Starts another node without a swarm. It is neither in `managers` nor in `workers`. When it
   * becomes a manager, `api` and `leader` can return it too. `stop` stops it. `flags` are further
   * options of `swarm-node run`.
   */
  async startNode(name: string, ...flags: string[]): Promise<LocalNode> {
    const node = this.#createNode(name, { flags });
    this.#further.push(node);
    await node.start();
    return node;
  }

  /** Returns the API of a running manager that responds. */
  async api(): Promise<Client> {
    return waitUntil("a manager that answers", async () => {
      for (const manager of [...this.managers, ...this.#further]) {
        if (manager.pid === undefined) continue;
        const info = await manager.client.info().catch(() => undefined);
        if (info !== undefined && isWorkingManager(info)) return manager.client;
      }
      return undefined;
    });
  }

  async leader(): Promise<LocalNode> {
    return waitUntil("a leader", async () => {
      const leader = (await this.listNodes()).find((node) => node.ManagerStatus?.Leader === true);
      if (leader === undefined) return undefined;
      for (const node of [...this.managers, ...this.#further]) {
        if (node.pid !== undefined && (await this.nodeIdOf(node)) === leader.ID) return node;
      }
      return undefined;
    });
  }

  async nodeIdOf(node: LocalNode): Promise<string> {
    const known = this.#ids.get(node);
    if (known !== undefined) return known;
    const { Swarm: swarm } = await node.client.info();
    // An additional node can leave and join again with another id.
    if (!this.#further.includes(node)) this.#ids.set(node, swarm.NodeID);
    return swarm.NodeID;
  }

  async createService(name: string, replicas: number, options?: ProcessOptions): Promise<string> {
    const spec = processSpec(name, SLEEPER, { ...options, replicas });
    return (await (await this.api()).services.create(spec)).ID;
  }

  async updateService(id: string, change: Change<ServiceJson, ServiceSpecJson>): Promise<void> {
    await (await this.api()).services.update(id, change);
  }

  async service(id: string): Promise<ServiceJson> {
    return (await this.api()).services.inspect(id);
  }

  async listNodes(): Promise<NodeJson[]> {
    return (await this.api()).nodes.list();
  }

  /** Returns all tasks of a service, including ended ones. */
  async tasks(serviceId: string): Promise<TaskJson[]> {
    const all = await (await this.api()).tasks.list();
    return all
      .filter((task) => task.ServiceID === serviceId)
      .sort((a, b) => (a.Slot ?? 0) - (b.Slot ?? 0));
  }

  /** Waits until exactly `replicas` tasks should run and do run. Returns them by slot. */
  async running(serviceId: string, replicas: number): Promise<TaskJson[]> {
    return this.runningOutside([], serviceId, replicas);
  }

  /**
   * Like `running`, but also waits until no task is on these nodes. The tasks of a lost node count
   * as running until they are replaced.
   */
  async runningOutside(
    nodeIds: readonly string[],
    serviceId: string,
    replicas: number,
  ): Promise<TaskJson[]> {
    const where = nodeIds.length > 0 ? ` outside of ${nodeIds.join(", ")}` : "";
    return waitUntil(`${replicas} running tasks${where}`, async () => {
      const tasks = await this.tasks(serviceId);
      const live = tasks.filter((task) => task.DesiredState === "running");
      const up = live.filter(
        (task) => task.Status.State === "running" && !nodeIds.includes(task.NodeID ?? ""),
      );
      if (live.length === replicas && up.length === replicas) return up;
      const states = tasks.map(
        (task) =>
          `slot ${task.Slot} on ${task.NodeID}: wanted ${task.DesiredState}, is ${task.Status.State} ${task.Status.Err ?? ""}`,
      );
      throw new Error(states.join("; "));
    });
  }

  async kill(node: LocalNode): Promise<void> {
    const exited = node.exited();
    node.signal("SIGKILL");
    await exited;
  }

  freeze(node: LocalNode): void {
    node.signal("SIGSTOP");
  }

  thaw(node: LocalNode): void {
    node.signal("SIGCONT");
  }

  async stop(): Promise<void> {
    await Promise.all([...this.nodes, ...this.#further].map((node) => node.stop()));
    killLeftTasks(this.directory);
    this.#lab?.remove();
    await rm(this.directory, { recursive: true, force: true });
  }

  #createNode(name: string, more: Partial<LocalNodeOptions>): LocalNode {
    const { directory } = this;
    const { logLevel = "debug" } = this.#options;
    return createTestNode({ name, directory, logLevel, listenAddress: LISTEN_ADDRESS, ...more });
  }
}

/** Whether the node is a manager and knows the leader. */
export function isWorkingManager({ Swarm: swarm }: InfoJson): boolean {
  return swarm.ControlAvailable && swarm.Error === "";
}

/**
 * Stops the task processes of killed nodes. Their environment or the path of their output has the
 * swarm's directory.
 */
export function killLeftTasks(directory: string): void {
  for (const entry of readdirSync("/proc")) {
    if (!/^\d+$/.test(entry)) continue;
    const pid = Number(entry);
    if (pid === process.pid || !tracesOf(pid).includes(directory)) continue;
    try {
      process.kill(pid, "SIGKILL");
    } catch {
      // It has ended in the meantime.
    }
  }
}

function tracesOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/environ`, "latin1") + readlinkSync(`/proc/${pid}/fd/1`);
  } catch {
    return "";
  }
}
