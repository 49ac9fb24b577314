import { mapLimited } from "@waggle/client/internal";
import { HostSwarm, type Machine } from "@waggle/local-swarm/testing";
import { installNode } from "../built-node.ts";
import { countJoins } from "./notes.ts";
import { MANAGERS, type WatchedNode, watchedNode, WatchedSwarm } from "./watched-swarm.ts";

/** Nodes that start or join at the same time. */
const AT_ONCE = 2;

/** Three managers and many workers, each on its own host. */
export class LargeSwarm extends WatchedSwarm {
  /** The workers that were not killed. */
  workers: readonly Machine[];

  private constructor({ managers, workers }: HostSwarm) {
    super(managers);
    this.workers = workers;
  }

  /**
   * Starts all nodes. Only the managers are in the swarm afterwards. The hosts are removed with
   * `opened`.
   */
  static async start(
    workers: number,
    opened: AsyncDisposableStack,
    program = installNode,
  ): Promise<LargeSwarm> {
    const swarm = await HostSwarm.create({
      ...{ managers: MANAGERS, workers, engines: [], program, keepsTasks: true },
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

  protected get living(): readonly WatchedNode[] {
    return this.workers.map(watchedNode);
  }

  get machines(): readonly Machine[] {
    return [...this.managers, ...this.workers];
  }

  async join(say: (text: string) => void): Promise<void> {
    const { JoinTokens: tokens } = await this.api.swarm.inspect();
    const RemoteAddrs = this.managers.map(({ host }) => host.address);
    const request = { ListenAddr: "0.0.0.0:2377", RemoteAddrs, JoinToken: tokens.Worker };
    const progress = countJoins(say);
    await mapLimited(this.workers, AT_ONCE, ({ node }) =>
      this.joinNode(node.client, request).then(progress),
    );
    await this.untilReady();
  }

  /** Cuts the last workers off, and kills their nodes. */
  async kill(count: number): Promise<void> {
    const killed = this.workers.slice(-count);
    this.workers = this.workers.slice(0, -count);
    await Promise.all(killed.map(({ host }) => host.cutOff()));
    for (const { node } of killed) node.signal("SIGKILL");
  }
}
