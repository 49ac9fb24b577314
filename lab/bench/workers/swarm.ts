import type { Client } from "@waggle/client";
import { HostSwarm, type Machine, waitUntil } from "@waggle/local-swarm/testing";
import { mapLimited } from "../../support/map-limited.ts";
import { installNode } from "../built-node.ts";
import { countJoins } from "./notes.ts";
import { SerfCluster } from "./serf.ts";

export const MANAGERS = 3;
/** Nodes that start or join at the same time. */
const AT_ONCE = 2;
/** The same for tasks. */
const TASKS_AT_ONCE = 10;
const WAIT = { timeoutMs: 600_000, pollMs: 500 };

/** Three managers and many workers, each on its own host. A Serf agent beside each node shares its fate, and the CPU. */
export class LargeSwarm {
  readonly managers: readonly Machine[];
  /** The workers that were not killed. */
  workers: readonly Machine[];
  readonly api: Client;
  readonly serf: SerfCluster;

  private constructor({ managers, workers }: HostSwarm) {
    this.managers = managers;
    this.workers = workers;
    this.api = managers[0]!.node.client;
    this.serf = new SerfCluster(managers.map(({ host }) => host));
  }

  /** Starts all nodes. Only the managers are in the swarm afterwards. The hosts are removed with `opened`. */
  static async start(workers: number, opened: AsyncDisposableStack): Promise<LargeSwarm> {
    const swarm = await HostSwarm.create({
      ...{ managers: MANAGERS, workers, engines: [], program: installNode, keepsTasks: true },
      nodeOptions: ({ host }) => ({
        // One kernel cannot follow the overlay networks of hundreds of hosts.
        flags: ["--no-overlay", `--metrics-addr=${host.address}`],
      }),
    });
    opened.use(swarm);
    await mapLimited(swarm.machines, AT_ONCE, ({ node }) => node.start());
    await swarm.form({ joinsWorkers: false });
    return new LargeSwarm(swarm);
  }

  get machines(): readonly Machine[] {
    return [...this.managers, ...this.workers];
  }

  async join(say: (text: string) => void): Promise<void> {
    const { JoinTokens: tokens } = await this.api.swarm.inspect();
    const RemoteAddrs = this.managers.map(({ host }) => host.address);
    const request = { ListenAddr: "0.0.0.0:2377", RemoteAddrs, JoinToken: tokens.Worker };
    const progress = countJoins(say);
    await mapLimited(this.workers, AT_ONCE, ({ host, node }) => {
      this.serf.start(host);
      return node.client.swarm.join(request, WAIT).then(progress);
    });
    await this.untilReady();
  }

  /** Runs a service with one replica for each worker. */
  async runService(): Promise<void> {
    await this.api.services.create({
      Name: "sleeper",
      TaskTemplate: {
        ContainerSpec: { Image: "process", Args: ["sleep", "86400"] },
        Placement: { Constraints: ["node.role==worker"] },
      },
      Mode: { Replicated: { Replicas: 0 } },
    });
    for (let replicas = 0; replicas < this.workers.length;) {
      replicas = Math.min(replicas + TASKS_AT_ONCE, this.workers.length);
      await this.api.services.scale("sleeper", replicas);
      await this.untilRunning(replicas);
    }
  }

  /** Cuts the last workers off, and kills their nodes and Serf agents. */
  async kill(count: number): Promise<void> {
    const killed = this.workers.slice(-count);
    this.workers = this.workers.slice(0, -count);
    await Promise.all(killed.map(({ host }) => host.cutOff()));
    for (const { host, node } of killed) {
      node.signal("SIGKILL");
      this.serf.kill(host);
    }
  }

  /** Waits until the leader has exactly the living nodes as ready. */
  untilReady(): Promise<true> {
    const count = this.machines.length;
    const look = async (): Promise<true | undefined> => {
      const ready = (await this.api.nodes.list()).filter(({ Status }) => Status.State === "ready");
      return ready.length === count || undefined;
    };
    return waitUntil(`${count} nodes to be ready`, look, WAIT);
  }

  /** Waits until each node has at least so many members in this state in its gossip. */
  untilKnown(state: "alive" | "dead", count: number): Promise<true> {
    const name = `swim_members_${state}`;
    let behind = this.machines;
    const look = async (): Promise<true | undefined> => {
      // One node is enough to wait for, and asking all of them would delay them.
      if ((await this.metric(name, behind.slice(0, 1)))[0]! < count) return;
      const known = await this.metric(name, behind);
      behind = behind.filter((_, at) => known[at]! < count);
      return behind.length === 0 || undefined;
    };
    return waitUntil(`all nodes to know ${count} ${state} members`, look, WAIT);
  }

  /** Waits until so many replicas run on living workers. */
  untilRunning(replicas: number): Promise<true> {
    const look = async (): Promise<true | undefined> => {
      const names = new Set(this.workers.map(({ host }) => host.name));
      const nodes = await this.api.nodes.list();
      const living = new Set(
        nodes.filter((node) => names.has(node.Description.Hostname ?? "")).map(({ ID }) => ID),
      );
      const running = (await this.api.tasks.list()).filter(
        ({ Status, NodeID }) => Status.State === "running" && living.has(NodeID ?? ""),
      );
      return running.length === replicas || undefined;
    };
    return waitUntil(`${replicas} replicas to run`, look, WAIT);
  }

  /** The value of a metric on each machine. */
  async metric(name: string, machines = this.machines): Promise<number[]> {
    const urls = machines.map(({ host }) => `http://${host.address}:9377/metrics`);
    const text = await this.managers[0]!.host.run(["curl", "-sS", "--fail-early", ...urls], WAIT);
    const lines = text.matchAll(new RegExp(`^waggle_${name} (.*)$`, "gm"));
    const values = Array.from(lines, ([, value]) => Number(value));
    if (values.length === machines.length) return values;
    throw new Error(`${values.length} of ${machines.length} nodes have the metric ${name}`);
  }
}
