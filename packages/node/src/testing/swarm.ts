import { createRandom, type Random } from "@waggle/simkit";
import type { CallWebhook } from "@waggle/swarm-manager";
import type { ChangeEvent, NodeRole, View } from "@waggle/swarm-state";
import { NodeError } from "../base/errors.ts";
import { type HostDependencies, SimulatedHost } from "./host.ts";
import { SimulatedNetwork } from "./network.ts";
import type { ProgramEvent } from "./programs.ts";
import { VirtualTime } from "./time.ts";

/**
 * `skip` wakes the hosts after each hour, but at most this often, and lets them run for this time.
 */
const HOUR_MS = 3_600_000;
const WAKES_MAX = 24;
const AWAKE_MS = 2_500;
/** Enough to notice a failure. A leader that has just woken up marks no node as down. */
const FIRST_AWAKE_MS = 30_000;

const AS_STARTED = { listenAddress: "", advertiseAddress: "", availability: "active" } as const;

export interface SimulatedSwarmOptions {
  /** The same seed and the same calls give the same run. Default 1. */
  readonly seed?: number;
  /** Default 1. With 0, the swarm has no hosts. */
  readonly managers?: number;
  /** Default 0. */
  readonly workers?: number;
  /** Whether tasks fail, hang and ignore signals now. Default: never. */
  readonly isTroubled?: () => boolean;
  /** Called for each entry that a manager applies, with the state after it. */
  readonly onApplied?: (event: ChangeEvent, view: View) => void;
  /**
   * Called when the program of a task starts or ends. It can then read and write
   * `host.tasks.volumes.contents`.
   */
  readonly onProgram?: (host: SimulatedHost, event: ProgramEvent) => void;
  /** Responds to the requests of alerts with an HTTP status. Default: the leader sends none. */
  readonly onWebhook?: CallWebhook | undefined;
}

/** Hosts with real nodes in virtual time. Time passes only in `advance`, `settle` and `skip`. */
export class SimulatedSwarm extends VirtualTime {
  readonly network: SimulatedNetwork;
  /** In the order of their numbers; at first, the managers come first. */
  readonly hosts: SimulatedHost[] = [];
  readonly #random: Random;
  readonly #deps: HostDependencies;
  #skippedMs = 0;

  constructor({
    seed = 1,
    isTroubled = () => false,
    onApplied = () => undefined,
    onProgram = () => undefined,
    onWebhook,
  }: SimulatedSwarmOptions) {
    super();
    this.#random = createRandom(seed);
    this.network = new SimulatedNetwork(this, this.#random.fork("network"));
    const skippedMs = (): number => this.#skippedMs;
    this.#deps = {
      time: this,
      network: this.network,
      skippedMs,
      isTroubled,
      onApplied,
      onProgram,
      onWebhook,
    };
  }

  /** The running manager that leads in the highest term. */
  get leader(): SimulatedHost | undefined {
    const termOf = ({ manager }: SimulatedHost): number => {
      const status = manager?.raftStatus();
      return status?.role === "leader" ? status.term : 0;
    };
    const leaders = this.hosts.filter((host) => termOf(host) > 0);
    return leaders.sort((a, b) => termOf(b) - termOf(a))[0];
  }

  /** @throws NodeError `invalid-argument` if there is no host with this number. */
  host(number: number): SimulatedHost {
    const host = this.hosts[number - 1];
    if (host !== undefined) return host;
    throw new NodeError(
      "invalid-argument",
      `there are hosts 1 to ${this.hosts.length}, not ${number}`,
    );
  }

  /** Adds a host whose node is not started. */
  addHost(): SimulatedHost {
    const number = this.hosts.length + 1;
    const host = new SimulatedHost(number, this.#deps, this.#random.fork(`host ${number}`));
    this.hosts.push(host);
    return host;
  }

  /** Starts the host's node if necessary, and creates a swarm there. */
  async init(host: SimulatedHost): Promise<void> {
    if (!host.isStarted) await host.start();
    await host.membership.init({ ...AS_STARTED, forceNewCluster: false });
  }

  /**
   * Starts the host's node if necessary, and joins it through a manager: by default, the leader.
   */
  async join(host: SimulatedHost, role: NodeRole, manager = this.leader): Promise<void> {
    if (manager === undefined) throw new NodeError("unavailable", "the swarm has no leader");
    const { [role]: joinToken } = await manager.membership.joinTokens();
    if (!host.isStarted) await host.start();
    await host.membership.join({ ...AS_STARTED, joinToken, remoteAddresses: [manager.ip] });
  }

  /** Cuts these hosts off from all others, until `network.heal`. */
  cutOff(...hosts: readonly SimulatedHost[]): void {
    for (const other of this.hosts.filter((host) => !hosts.includes(host))) {
      for (const host of hosts) {
        this.network.cut(host, other);
        this.network.cut(other, host);
      }
    }
  }

  /**
   * Suspends all hosts for this time, which passes immediately. Their clocks advance, and their
   * timers do not.
   */
  suspend(ms: number): void {
    this.record("all hosts", `suspended for ${Math.round(ms)} ms`);
    this.#skippedMs += ms;
  }

  /**
   * Lets a long time pass quickly. The first 30 s run as usual. Then the hosts are suspended, and
   * wake up to 24 times.
   */
  async skip(ms: number): Promise<void> {
    await this.advance(Math.min(ms, FIRST_AWAKE_MS));
    const restMs = ms - FIRST_AWAKE_MS;
    const wakes = Math.min(WAKES_MAX, Math.ceil(restMs / HOUR_MS));
    for (let wake = 0; wake < wakes; wake += 1) {
      const awakeMs = Math.min(AWAKE_MS, restMs / wakes);
      this.suspend(restMs / wakes - awakeMs);
      await this.advance(awakeMs);
    }
  }
}

/**
 * Creates the hosts, and joins them to a swarm. It needs no clean-up: it has no real timers,
 * sockets or files.
 */
export async function createSimulatedSwarm(
  options: SimulatedSwarmOptions = {},
): Promise<SimulatedSwarm> {
  const { managers = 1, workers = 0 } = options;
  if (managers < 1 && workers > 0) {
    throw new NodeError("invalid-argument", "workers need a manager to join");
  }
  const swarm = new SimulatedSwarm(options);
  for (let at = 0; at < managers + workers; at += 1) {
    const host = swarm.addHost();
    const role = at < managers ? "manager" : "worker";
    await swarm.settle(at === 0 ? swarm.init(host) : swarm.join(host, role));
  }
  // The last agent opens its session.
  await swarm.advance(1_000);
  return swarm;
}
