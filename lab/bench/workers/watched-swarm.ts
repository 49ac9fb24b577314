import type { Client } from "@waggle/client";
import { type Machine, processSpec, waitUntil } from "@waggle/local-swarm/testing";

export const MANAGERS = 3;
export const WAIT = { timeoutMs: 900_000, pollMs: 1_000 };
/** The name of the service that has many replicas. */
export const SERVICE = "sleeper";
/** Nodes whose metrics one `curl` reads. */
const SCRAPE_NODES_MAX = 100;

export interface WatchedNode {
  readonly hostname: string;
  readonly metricsUrl: string;
}

export function watchedNode({ host }: Machine): WatchedNode {
  return { hostname: host.name, metricsUrl: `http://${host.address}:9377/metrics` };
}

/** Runs a service in a swarm of many workers, and waits for what its nodes know. */
export abstract class WatchedSwarm {
  readonly managers: readonly Machine[];
  /** A join that fails is repeated. */
  joinAttempts = 0;
  readonly #replacedIds = new Set<string>();

  protected constructor(managers: readonly Machine[]) {
    this.managers = managers;
  }

  /** That of the first manager that runs. */
  get api(): Client {
    return this.#runningManagers()[0]!.node.client;
  }

  /** The workers that were not killed. */
  protected abstract get living(): readonly WatchedNode[];

  protected joinNode(client: Client, request: Parameters<Client["swarm"]["join"]>[0]) {
    const attempt = async (): Promise<true> => {
      this.joinAttempts += 1;
      await client.swarm.join(request, WAIT);
      return true;
    };
    return waitUntil("a join", attempt, WAIT);
  }

  /** Runs a service on the workers, and starts `atOnce` of its replicas at a time. */
  async runService(atOnce: number, total = this.living.length): Promise<void> {
    const constraint = ["node.role==worker"];
    await this.api.services.create(
      processSpec(SERVICE, ["sleep", "86400"], { replicas: 0, constraint }),
    );
    for (let replicas = 0; replicas < total;) {
      replicas = Math.min(replicas + atOnce, total);
      await this.api.services.scale(SERVICE, replicas);
      await this.untilRunning(replicas);
    }
  }

  /** Waits until the leader has exactly the living nodes as ready. */
  untilReady(): Promise<true> {
    const count = MANAGERS + this.living.length;
    const look = async (): Promise<true | undefined> => {
      const ready = (await this.api.nodes.list()).filter(({ Status }) => Status.State === "ready");
      return ready.length === count || undefined;
    };
    return waitUntil(`${count} nodes to be ready`, look, WAIT);
  }

  /** Waits until each living node has a session with a manager. */
  untilConnected(): Promise<true> {
    const look = async (): Promise<true | undefined> => {
      const sessions = await this.#ofManagers("dispatcher_sessions");
      return sessions.reduce((sum, each) => sum + each) >= this.#nodes().length || undefined;
    };
    return waitUntil("all nodes to have a session", look, WAIT);
  }

  /** Waits until a manager leads, and resolves to it. */
  leader(): Promise<Machine> {
    const look = async (): Promise<Machine | undefined> => {
      const nodes = await this.api.nodes.list({ filters: { role: "manager" } });
      const name = nodes.find((node) => node.ManagerStatus?.Leader)?.Description.Hostname;
      return this.#runningManagers().find(({ host }) => host.name === name);
    };
    return waitUntil("a leader", look, WAIT);
  }

  /** The term of Raft. Each election raises it. */
  async term(): Promise<number> {
    return Math.max(...(await this.#ofManagers("raft_term")));
  }

  /** Much cheaper than a list of tasks, but includes those of dead workers. */
  async countRunning(service = SERVICE): Promise<number> {
    const [found] = await this.api.services.list({ filters: { name: service }, status: true });
    return found?.ServiceStatus?.RunningTasks ?? 0;
  }

  /** Waits until so many replicas run on living workers. */
  async untilRunning(replicas: number, service = SERVICE): Promise<true> {
    const ids = await this.#livingIds();
    const look = async (): Promise<true | undefined> => {
      if ((await this.countRunning(service)) < replicas) return;
      const filters = { service, "desired-state": "running" };
      const running = (await this.api.tasks.list({ filters })).filter(
        ({ Status, NodeID }) => Status.State === "running" && ids.has(NodeID ?? ""),
      );
      return running.length === replicas || undefined;
    };
    return waitUntil(`${replicas} replicas to run`, look, WAIT);
  }

  /**
   * The number of tasks that the leader has given up so far, although their worker lives. Tasks
   * that a forced update has outdated since the last call do not count.
   */
  async replacedOnLiving(): Promise<number> {
    const ids = await this.#livingIds();
    const tasks = await waitUntil("the list of tasks", () => this.api.tasks.list(), WAIT);
    const services = await waitUntil("the list of services", () => this.api.services.list(), WAIT);
    const updates = new Map(services.map(({ ID, Spec }) => [ID, Spec.TaskTemplate.ForceUpdate]));
    for (const { ID, DesiredState, NodeID = "", ServiceID, Spec } of tasks) {
      const isCurrent = Spec.ForceUpdate === updates.get(ServiceID);
      if (isCurrent && DesiredState !== "running" && ids.has(NodeID)) this.#replacedIds.add(ID);
    }
    return this.#replacedIds.size;
  }

  async #livingIds(): Promise<Set<string>> {
    const names = new Set(this.living.map(({ hostname }) => hostname));
    const nodes = await waitUntil("the list of nodes", () => this.api.nodes.list(), WAIT);
    const living = nodes.filter((node) => names.has(node.Description.Hostname ?? ""));
    return new Set(living.map(({ ID }) => ID));
  }

  /** Waits until each living node has at least so many members in this state in its gossip. */
  untilKnown(state: "alive" | "dead", count: number, timeoutMs = WAIT.timeoutMs): Promise<true> {
    const name = `swim_members_${state}`;
    let behind = this.#nodes();
    const look = async (): Promise<true | undefined> => {
      // One node is enough to wait for, and asking all of them would delay them.
      if ((await this.metrics(behind.slice(0, 1)))(name)[0]! < count) return;
      const known = (await this.metrics(behind))(name);
      behind = behind.filter((_, at) => known[at]! < count);
      return behind.length === 0 || undefined;
    };
    const pollMs = Math.max(200, behind.length / 2);
    return waitUntil(`all nodes to know ${count} ${state} members`, look, { timeoutMs, pollMs });
  }

  /**
   * Reads the metrics of the living nodes. The function returns the value of one metric on each.
   */
  async metrics(nodes = this.#nodes()): Promise<(name: string) => number[]> {
    const urls = nodes.map(({ metricsUrl }) => metricsUrl);
    const script = 'curl -sS --fail-early "$@" | grep -E "^waggle_(swim|raft|dispatcher)_"';
    // A busy process takes long for each answer, so several requests are under way.
    const scrapes: Promise<string>[] = [];
    for (let at = 0; at < urls.length; at += SCRAPE_NODES_MAX) {
      const some = urls.slice(at, at + SCRAPE_NODES_MAX);
      scrapes.push(this.managers[0]!.host.run(["sh", "-c", script, "sh", ...some], WAIT));
    }
    const text = (await Promise.all(scrapes)).join("\n");
    return (name) => {
      const lines = text.matchAll(new RegExp(`^waggle_${name} (.*)$`, "gm"));
      const values = Array.from(lines, ([, value]) => Number(value));
      if (values.length === urls.length) return values;
      throw new Error(`${values.length} of ${urls.length} nodes have the metric ${name}`);
    };
  }

  async #ofManagers(name: string): Promise<number[]> {
    return (await this.metrics(this.#runningManagers().map(watchedNode)))(name);
  }

  #runningManagers(): readonly Machine[] {
    return this.managers.filter(({ node }) => node.isRunning);
  }

  #nodes(): readonly WatchedNode[] {
    return [...this.living, ...this.#runningManagers().map(watchedNode)];
  }
}
