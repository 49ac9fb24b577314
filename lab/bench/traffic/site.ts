import { spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { TaskJson } from "@waggle/client";
import {
  createDocker,
  createRootlessNode,
  createTestNode,
  formSwarm,
  type LocalNode,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { createHosts, type Host, type Hosts } from "@waggle/test-hosts";
import type { Tally } from "./load.ts";

const PORT = 8080;
const ENDED = ["complete", "shutdown", "failed", "rejected"];

/** The ways from a published port to a task. */
export const PATHS = ["nftables", "relay"] as const;

export interface SiteOptions {
  readonly managers: number;
  /** The command of `swarm-node`. */
  readonly program: readonly string[];
  /** `nftables`: the nodes run as root. `relay`: they do not. */
  readonly path: (typeof PATHS)[number];
}

/**
 * A service with a published port on some managers and a worker. Clients on the last host use the port of h2. The worker
 * is on the host before it.
 */
export class Site {
  readonly hosts: Hosts;
  readonly #nodes: readonly LocalNode[];
  /** The last manager. */
  readonly #manager: LocalNode;

  private constructor(hosts: Hosts, nodes: readonly LocalNode[]) {
    this.hosts = hosts;
    this.#nodes = nodes;
    this.#manager = nodes.at(-2)!;
  }

  /** Close its `hosts` at the end. */
  static async create({ managers, path, program }: SiteOptions): Promise<Site> {
    const hosts = await createHosts({ count: managers + 2, engines: false });
    const nodeOn = async (host: Host): Promise<LocalNode> => {
      const { name, directory, address: listenAddress } = host;
      const options = { name, directory, listenAddress, program, engine: "none", keepsTasks: true };
      return path === "relay"
        ? createRootlessNode(host, options)
        : createTestNode({ ...options, launcher: host.command([]) });
    };
    return new Site(hosts, await Promise.all(hosts.all.slice(0, -1).map(nodeOn)));
  }

  async start({ updateParallelism }: { readonly updateParallelism: number }): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.start()));
    await formSwarm(this.#nodes.slice(0, -1), this.#nodes.slice(-1));
    await this.docker(
      `service create --detach --name web --replicas 4 --publish ${PORT}:3000 --publish ${PORT}:3000/udp` +
        ` --restart-delay 1s --update-parallelism ${updateParallelism} --update-monitor 1s` +
        " --health-interval 500ms --health-retries 10 --health-start-period 60s",
      ...["--health-cmd", "curl -fsS http://127.0.0.1:$PORT"],
      ...["process", process.execPath, join(import.meta.dirname, "server.mjs")],
    );
    await this.settled(4);
  }

  node(name: string): LocalNode {
    return this.#nodes.find((node) => node.name === name)!;
  }

  /** Runs the docker command line with a manager. The first words are separated by spaces. */
  docker(words: string, ...more: string[]): Promise<string> {
    const { socketPath, name } = this.#manager;
    return createDocker({ directory: this.hosts.get(name).directory, socketPath }).run(
      ...words.split(" "),
      ...more,
    );
  }

  /** Waits until exactly this number of tasks run, all of them are wanted, and all others have ended. */
  settled(
    replicas: number,
    isWanted: (task: TaskJson) => boolean = () => true,
  ): Promise<TaskJson[]> {
    const look = async (): Promise<TaskJson[] | undefined> => {
      const tasks = await this.#manager.client.tasks.list();
      const alive = tasks.filter((task) => !ENDED.includes(task.Status.State));
      const isUp = (task: TaskJson): boolean =>
        task.Status.State === "running" && task.DesiredState === "running";
      return alive.length === replicas && alive.every(isUp) && alive.every(isWanted)
        ? alive
        : undefined;
    };
    const describe = (): Promise<string> => this.docker("service ps --no-trunc web");
    return waitUntil(`${replicas} tasks`, look, { timeoutMs: 120_000, pollMs: 200, describe });
  }

  /** Starts the clients, which end with the hosts. Returns a function for their results since its previous call. */
  startLoad(): () => Promise<Tally> {
    const words = [
      process.execPath,
      join(import.meta.dirname, "load.ts"),
      this.hosts.get("h2").address,
      String(PORT),
    ];
    const [file, ...args] = this.hosts.all.at(-1)!.command(words);
    const load = spawn(file, args, { stdio: ["pipe", "pipe", "inherit"] });
    const lines = createInterface({ input: load.stdout })[Symbol.asyncIterator]();
    return async () => {
      load.stdin.write("\n");
      return JSON.parse(String((await lines.next()).value)) as Tally;
    };
  }
}
