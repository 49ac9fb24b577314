import { rm } from "node:fs/promises";
import { mapLimited } from "@waggle/client/internal";
import { foldersInMemory, HostSwarm, type Machine, waitUntil } from "@waggle/local-swarm/testing";
import type { Host } from "@waggle/test-hosts";
import { installNode } from "../built-node.ts";
import { countJoins } from "../workers/notes.ts";
import {
  MANAGERS,
  WAIT,
  type WatchedNode,
  watchedNode,
  WatchedSwarm,
} from "../workers/watched-swarm.ts";
import { type Crowd, crowdName, startCrowd } from "./crowd.ts";

/** Workers in one process. */
const CROWD_NODES_MAX = 300;
/** Nodes that join at the same time. */
const JOINING = 4;
/** With networks, the workers that have their own kernel rules, Engine and relay. */
const WHOLE_HOSTS = 2;
/** The crowds have computed all rules when they have had no such work for so long. */
const QUIET_MS = 2_000;

export interface CrowdedSwarmOptions {
  /** Those in crowds. */
  readonly workers: number;
  readonly killed: number;
  readonly hasNetworks: boolean;
  /** With networks, about so many of the workers compute kernel rules. */
  readonly computing: number;
}

/**
 * Three managers of the built program, and many workers in a few processes. Each process has its
 * own host. With networks, a few more workers are whole hosts.
 */
export class CrowdedSwarm extends WatchedSwarm {
  /** The processes of workers that were not killed. */
  crowds: readonly Crowd[];
  readonly wholeHosts: readonly Machine[];
  /** A host without a node. */
  readonly visitor: Host;
  readonly #nodeIds: Set<string>;

  private constructor(swarm: HostSwarm, crowds: readonly Crowd[], nodeIds: Set<string>) {
    super(swarm.managers);
    this.#nodeIds = nodeIds;
    this.crowds = crowds;
    this.wholeHosts = swarm.workers;
    this.visitor = swarm.hosts.get("visitor");
  }

  /**
   * Starts all nodes. Only the managers and the whole hosts are in the swarm afterwards. The hosts
   * are removed with `opened`.
   */
  static async start(
    { workers, killed, hasNetworks, computing }: CrowdedSwarmOptions,
    opened: AsyncDisposableStack,
  ): Promise<CrowdedSwarm> {
    const staying = workers - killed;
    const others = Math.ceil(staying / CROWD_NODES_MAX);
    // The last process has those that are killed.
    const counts = Array.from({ length: others }, (_, at) => Math.floor((staying + at) / others));
    if (killed > 0) counts.push(killed);
    const wholeHosts = hasNetworks ? WHOLE_HOSTS : 0;
    const swarm = await HostSwarm.create({
      ...{ managers: MANAGERS, workers: wholeHosts, program: installNode },
      clients: ["visitor", ...counts.map((_, at) => crowdName(at + 1))],
      engines: Array.from({ length: wholeHosts }, (_, at) => `h${MANAGERS + at + 1}`),
      nodeOptions: ({ host }) => ({
        flags: [`--metrics-addr=${host.address}`, ...(hasNetworks ? [] : ["--no-overlay"])],
      }),
    });
    const nodeIds = new Set<string>();
    // A killed node leaves its files in memory.
    opened.defer(async () => {
      for (const id of nodeIds) {
        for (const path of await foldersInMemory(id)) await rm(path, { recursive: true });
      }
    });
    opened.use(swarm);
    const crowds = await Promise.all(
      counts.map((count, at) =>
        startCrowd(swarm.hosts, {
          ...{ number: at + 1, count },
          computing: hasNetworks ? Math.round((count * computing) / workers) : undefined,
        }),
      ),
    );
    await swarm.start();
    return new CrowdedSwarm(swarm, crowds, nodeIds);
  }

  get living(): readonly WatchedNode[] {
    return [...this.crowds.flatMap(({ nodes }) => nodes), ...this.wholeHosts.map(watchedNode)];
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

  /** Waits until the crowds have computed the rules for all changes. */
  untilQuiet(): Promise<true> {
    const look = async (): Promise<true | undefined> => {
      const reports = await Promise.all(this.crowds.map((crowd) => crowd.report()));
      return reports.every(({ quietMs }) => quietMs >= QUIET_MS) || undefined;
    };
    return waitUntil("the crowds to compute their rules", look, WAIT);
  }

  /**
   * What the managers have sent on each open connection of a worker in a crowd, with TLS.
   * Nearly all of these connections are sessions.
   */
  async sentInSessions(): Promise<{ bytes: number[]; packets: number[] }> {
    const sources = this.crowds.map(({ host }) => `dst ${host.address}`).join(" or ");
    const command = ["ss", "-Htin", "state", "established", `sport = :2377 and ( ${sources} )`];
    const lists = await Promise.all(this.managers.map(({ host }) => host.run(command, WAIT)));
    const read = (field: RegExp): number[] =>
      Array.from(lists.join("").matchAll(field), ([, value]) => Number(value));
    return { bytes: read(/bytes_acked:(\d+)/g), packets: read(/data_segs_out:(\d+)/g) };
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
