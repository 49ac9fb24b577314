import { join } from "node:path";
import type { TaskJson } from "@waggle/client";
import {
  createRootlessNode,
  HostSwarm,
  type LocalNode,
  WAGGLE,
  waitUntil,
} from "@waggle/local-swarm/testing";
import type { Hosts } from "@waggle/test-hosts";
import { docker } from "../docker.ts";
import { startOn } from "../start-on.ts";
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
 * A service with a published port on some managers and a worker. Clients on a further host use the
 * port of h2.
 */
export class Site implements AsyncDisposable {
  readonly hosts: Hosts;
  readonly #swarm: HostSwarm;
  /** The last manager. */
  readonly #manager: LocalNode;

  private constructor(swarm: HostSwarm) {
    this.hosts = swarm.hosts;
    this.#swarm = swarm;
    this.#manager = swarm.managers.at(-1)!.node;
  }

  static async create({ managers, path, program }: SiteOptions): Promise<Site> {
    const orchestrator = path === "relay" ? { ...WAGGLE, createNode: createRootlessNode } : WAGGLE;
    const size = { managers, workers: 1, clients: ["clients"], engines: [] };
    const nodes = { orchestrator, program: () => program, keepsTasks: true };
    return new Site(await HostSwarm.create({ ...size, ...nodes }));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#swarm.close();
  }

  async start({ updateParallelism }: { readonly updateParallelism: number }): Promise<void> {
    await this.#swarm.start();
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
    return this.#swarm.machines.find(({ host }) => host.name === name)!.node;
  }

  /** Runs the docker command line with a manager. The first words are separated by spaces. */
  docker(words: string, ...more: string[]): Promise<string> {
    return docker(this.#manager, words, ...more);
  }

  /**
   * Waits until exactly this number of tasks run, all of them are wanted, and all others have
   * ended.
   */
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

  /**
   * Starts the clients, which end with the hosts. Returns a function for their results since its
   * previous call.
   */
  startLoad(): () => Promise<Tally> {
    const load = [process.execPath, join(import.meta.dirname, "load.ts")];
    const target = [this.hosts.get("h2").address, String(PORT)];
    const { input, output } = startOn(this.hosts.get("clients"), [...load, ...target]);
    const lines = output[Symbol.asyncIterator]();
    return async () => {
      input.write("\n");
      return JSON.parse(String((await lines.next()).value)) as Tally;
    };
  }
}
