import { rm } from "node:fs/promises";
import { mapLimited } from "@waggle/client/internal";
import { foldersInMemory, HostSwarm } from "@waggle/local-swarm/testing";
import { installNode } from "../built-node.ts";
import { countJoins } from "../workers/notes.ts";
import { MANAGERS, WatchedSwarm } from "../workers/watched-swarm.ts";
import { type Crowd, type CrowdNode, startCrowd } from "./crowd.ts";

/** Workers in one process. */
const CROWD_NODES_MAX = 300;
/** Nodes that join at the same time. */
const JOINING = 4;

/**
 * Three managers of the built program, and many workers in a few processes. Each process has its
 * own host.
 */
export class CrowdedSwarm extends WatchedSwarm {
  /** The processes of workers that were not killed. */
  crowds: readonly Crowd[];
  readonly #nodeIds: Set<string>;

  private constructor(swarm: HostSwarm, crowds: readonly Crowd[], nodeIds: Set<string>) {
    super(swarm.managers);
    this.#nodeIds = nodeIds;
    this.crowds = crowds;
  }

  /**
   * Starts all nodes. Only the managers are in the swarm afterwards. The hosts are removed with
   * `opened`.
   */
  static async start(
    workers: number,
    killed: number,
    opened: AsyncDisposableStack,
  ): Promise<CrowdedSwarm> {
    const staying = workers - killed;
    const others = Math.ceil(staying / CROWD_NODES_MAX);
    // The last process has those that are killed.
    const names = Array.from({ length: others + 1 }, (_, at) => `c${at + 1}`);
    const swarm = await HostSwarm.create({
      ...{ managers: MANAGERS, workers: 0, clients: names, engines: [], program: installNode },
      nodeOptions: ({ host }) => ({ flags: ["--no-overlay", `--metrics-addr=${host.address}`] }),
    });
    const nodeIds = new Set<string>();
    // A killed node leaves its files in memory.
    opened.defer(async () => {
      for (const id of nodeIds) {
        for (const path of await foldersInMemory(id)) await rm(path, { recursive: true });
      }
    });
    opened.use(swarm);
    const starting = names.map((name, at) => {
      const count = at === others ? killed : Math.floor((staying + at) / others);
      return startCrowd(swarm.hosts.get(name), count);
    });
    const crowds = await Promise.all(starting);
    await swarm.start();
    return new CrowdedSwarm(swarm, crowds, nodeIds);
  }

  get living(): readonly CrowdNode[] {
    return this.crowds.flatMap(({ nodes }) => nodes);
  }

  get pids(): Record<"managers" | "workers", readonly number[]> {
    return {
      managers: this.managers.map(({ node }) => node.pid!),
      workers: this.crowds.map((crowd) => crowd.process.pid!),
    };
  }

  async join(say: (text: string) => void): Promise<void> {
    const { JoinTokens: tokens } = await this.api.swarm.inspect();
    const RemoteAddrs = this.managers.map(({ host }) => host.address);
    const request = { ListenAddr: "", RemoteAddrs, JoinToken: tokens.Worker };
    const progress = countJoins(say);
    // The processes fill at the same pace, so that they use all cores.
    const inTurns = this.crowds
      .flatMap(({ nodes }) => nodes.map(({ client }, at) => ({ client, turn: at / nodes.length })))
      .sort((a, b) => a.turn - b.turn);
    await mapLimited(inTurns, JOINING, async ({ client }) => {
      await this.joinNode(client, request);
      this.#nodeIds.add((await client.info()).Swarm.NodeID);
      progress();
    });
    await this.untilReady();
  }

  /** Cuts the last process of workers off, and kills it. Returns the number of its nodes. */
  async kill(): Promise<number> {
    const killed = this.crowds.at(-1)!;
    this.crowds = this.crowds.slice(0, -1);
    await killed.host.cutOff();
    killed.process.kill("SIGKILL");
    return killed.nodes.length;
  }
}
