import { rm } from "node:fs/promises";
import type { Client } from "@waggle/client";
import { foldersInMemory, HostSwarm, processSpec, waitUntil } from "@waggle/local-swarm/testing";
import { mapLimited } from "../../support/map-limited.ts";
import { installNode } from "../built-node.ts";
import { countJoins } from "../workers/notes.ts";
import { type Crowd, type CrowdNode, startCrowd } from "./crowd.ts";

export const MANAGERS = 3;
/** Processes of workers. The last one has a tenth of them, and is killed. */
const CROWDS = ["c1", "c2", "c3", "c4"];
/** Nodes that join at the same time. */
const JOINING = 4;
/** The same for tasks. The start of a program blocks all nodes of the process. */
const TASKS_AT_ONCE = 25;
const WAIT = { timeoutMs: 900_000, pollMs: 2_000 };

/** Three managers of the built program, and many workers in a few processes. Each process has its own host. */
export class CrowdedSwarm {
  readonly api: Client;
  /** The processes of workers that were not killed. */
  crowds: readonly Crowd[];
  /** A join that fails is repeated. */
  joinAttempts = 0;
  readonly #swarm: HostSwarm;
  readonly #nodeIds: Set<string>;

  private constructor(swarm: HostSwarm, crowds: readonly Crowd[], nodeIds: Set<string>) {
    this.#nodeIds = nodeIds;
    this.#swarm = swarm;
    this.crowds = crowds;
    this.api = swarm.managers[0]!.node.client;
  }

  /** Starts all nodes. Only the managers are in the swarm afterwards. The hosts are removed with `opened`. */
  static async start(workers: number, opened: AsyncDisposableStack): Promise<CrowdedSwarm> {
    const swarm = await HostSwarm.create({
      ...{ managers: MANAGERS, workers: 0, clients: CROWDS, engines: [], program: installNode },
      nodeOptions: ({ host }) => ({ flags: ["--no-overlay", `--metrics-addr=${host.address}`] }),
    });
    const nodeIds = new Set<string>();
    // A killed node leaves its files in memory.
    opened.defer(async () => {
      for (const id of nodeIds)
        for (const path of await foldersInMemory(id)) await rm(path, { recursive: true });
    });
    opened.use(swarm);
    const staying = workers - Math.ceil(workers / 10);
    const others = CROWDS.length - 1;
    const starting = CROWDS.map((name, at) => {
      const count = at === others ? workers - staying : Math.floor((staying + at) / others);
      return startCrowd(swarm.hosts.get(name), count);
    });
    const crowds = await Promise.all(starting);
    await swarm.start();
    return new CrowdedSwarm(swarm, crowds, nodeIds);
  }

  get workers(): readonly CrowdNode[] {
    return this.crowds.flatMap(({ nodes }) => nodes);
  }

  get pids(): Record<"managers" | "workers", readonly number[]> {
    return {
      managers: this.#swarm.managers.map(({ node }) => node.pid!),
      workers: this.crowds.map((crowd) => crowd.process.pid!),
    };
  }

  async join(say: (text: string) => void): Promise<void> {
    const { JoinTokens: tokens } = await this.api.swarm.inspect();
    const RemoteAddrs = this.#swarm.managers.map(({ host }) => host.address);
    const request = { ListenAddr: "", RemoteAddrs, JoinToken: tokens.Worker };
    const progress = countJoins(say);
    // The processes fill at the same pace, so that they use all cores.
    const inTurns = this.crowds
      .flatMap(({ nodes }) => nodes.map(({ client }, at) => ({ client, turn: at / nodes.length })))
      .sort((a, b) => a.turn - b.turn);
    await mapLimited(inTurns, JOINING, async ({ client }) => {
      const attempt = async (): Promise<string> => {
        this.joinAttempts += 1;
        await client.swarm.join(request, WAIT);
        return (await client.info()).Swarm.NodeID;
      };
      this.#nodeIds.add(await waitUntil("a join", attempt, WAIT));
      progress();
    });
    await this.untilReady();
  }

  /** Runs a service with one replica for each worker. */
  async runService(): Promise<void> {
    const constraint = ["node.role==worker"];
    await this.api.services.create(
      processSpec("sleeper", ["sleep", "86400"], { replicas: 0, constraint }),
    );
    for (let replicas = 0; replicas < this.workers.length;) {
      replicas = Math.min(replicas + TASKS_AT_ONCE, this.workers.length);
      await this.api.services.scale("sleeper", replicas);
      await this.untilRunning(replicas);
    }
  }

  /** Cuts the last process of workers off, and kills it. Returns the number of its nodes. */
  async kill(): Promise<number> {
    const killed = this.crowds.at(-1)!;
    this.crowds = this.crowds.slice(0, -1);
    await killed.host.cutOff();
    killed.process.kill("SIGKILL");
    return killed.nodes.length;
  }

  /** Waits until the leader has exactly the living nodes as ready. */
  untilReady(): Promise<true> {
    const count = MANAGERS + this.workers.length;
    const look = async (): Promise<true | undefined> => {
      const ready = (await this.api.nodes.list()).filter(({ Status }) => Status.State === "ready");
      return ready.length === count || undefined;
    };
    return waitUntil(`${count} nodes to be ready`, look, WAIT);
  }

  /** Waits until so many replicas run on living workers. */
  async untilRunning(replicas: number): Promise<true> {
    const names = new Set(this.workers.map(({ hostname }) => hostname));
    const nodes = await this.api.nodes.list();
    const living = new Set(
      nodes.filter((node) => names.has(node.Description.Hostname ?? "")).map(({ ID }) => ID),
    );
    const look = async (): Promise<true | undefined> => {
      const running = (await this.api.tasks.list()).filter(
        ({ Status, NodeID }) => Status.State === "running" && living.has(NodeID ?? ""),
      );
      return running.length === replicas || undefined;
    };
    return waitUntil(`${replicas} replicas to run`, look, WAIT);
  }

  /** Waits until each living node has at least so many members in this state in its gossip. */
  untilKnown(state: "alive" | "dead", count: number): Promise<true> {
    const name = `swim_members_${state}`;
    let behind = this.#metricsUrls();
    const look = async (): Promise<true | undefined> => {
      // One node is enough to wait for, and asking all of them would delay them.
      if ((await this.metrics(behind.slice(0, 1)))(name)[0]! < count) return;
      const known = (await this.metrics(behind))(name);
      behind = behind.filter((_, at) => known[at]! < count);
      return behind.length === 0 || undefined;
    };
    return waitUntil(`all nodes to know ${count} ${state} members`, look, WAIT);
  }

  /** Reads the metrics of the living nodes. The function returns the value of one metric on each. */
  async metrics(urls = this.#metricsUrls()): Promise<(name: string) => number[]> {
    const script = 'curl -sS --fail-early "$@" | grep ^waggle_swim_';
    const text = await this.#swarm.managers[0]!.host.run(["sh", "-c", script, "sh", ...urls], WAIT);
    return (name) => {
      const lines = text.matchAll(new RegExp(`^waggle_${name} (.*)$`, "gm"));
      const values = Array.from(lines, ([, value]) => Number(value));
      if (values.length === urls.length) return values;
      throw new Error(`${values.length} of ${urls.length} nodes have the metric ${name}`);
    };
  }

  #metricsUrls(): readonly string[] {
    return [
      ...this.#swarm.managers.map(({ host }) => `http://${host.address}:9377/metrics`),
      ...this.workers.map(({ metricsUrl }) => metricsUrl),
    ];
  }
}
