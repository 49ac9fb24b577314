import { createTestCluster, type TestCluster } from "@waggle/raft/testing";
import type { Random } from "@waggle/simkit";
import { createObjectId } from "@waggle/swarm-identity";
import type { Manager } from "@waggle/swarm-manager";
import { type ChangeEvent, STATE_VERSION } from "@waggle/swarm-state";
import { Host, type HostParts } from "./host.ts";
import { HostNetwork } from "./host-network.ts";
import { randomBytesOf } from "./random-bytes.ts";
import { createStoreMachine, type StoreMachine } from "./state-machine.ts";

export interface SwarmOptions {
  readonly seed: number;
  readonly random: Random;
  readonly isTroubled: () => boolean;
  /** Called for each entry that a manager applies. */
  readonly onApplied: (event: ChangeEvent) => void;
}

/** A swarm of simulated hosts in virtual time. */
export class SimulatedSwarm {
  readonly cluster: TestCluster<StoreMachine>;
  readonly network: HostNetwork;
  readonly hosts: Host[] = [];
  readonly #random: Random;
  readonly #parts: HostParts;
  /** The last Raft id that was given to a host. None is used twice. */
  #raftId = 1;

  constructor(cluster: TestCluster<StoreMachine>, { random, isTroubled }: SwarmOptions) {
    this.cluster = cluster;
    this.#random = random;
    this.network = new HostNetwork(cluster, (host) => {
      const raftId = this.hosts[host - 1]?.identity?.raftId;
      return raftId === undefined ? [] : [raftId];
    });
    this.#parts = {
      cluster,
      network: this.network,
      newRaftId: () => (this.#raftId += 1),
      isTroubled,
      warn: (host, text) => cluster.record(`host ${host}`, text),
    };
  }

  /** The manager that leads in the highest term, if its process runs. */
  get leader(): Host | undefined {
    const raftId = this.cluster.leader?.id;
    return this.hosts.find(
      ({ identity, manager }) => manager !== undefined && identity?.raftId === raftId,
    );
  }

  addHost(): Host {
    const number = this.hosts.length + 1;
    const host = new Host(number, this.#parts, this.#random.fork(`host ${number}`));
    this.hosts.push(host);
    return host;
  }

  /** Starts the first manager. The cluster has created its log. */
  async init(): Promise<Host> {
    const host = this.addHost();
    this.cluster.crash(1, "process");
    host.identity = {
      nodeId: createObjectId(randomBytesOf(this.#random.fork("first id"))),
      raftId: 1,
      managers: [],
    };
    await host.start();
    await host.manager?.initialised(new AbortController().signal);
    return host;
  }

  /** Adds the machine to the swarm, as the join protocol does. Rejects if it did not join. */
  async join(host: Host, role: "worker" | "manager"): Promise<void> {
    const manager = this.#leadingManager();
    const joiner = await manager.joins.register({
      role,
      availability: "active",
      hostname: `host-${host.number}`,
      address: host.address,
      stateVersion: STATE_VERSION,
    });
    const { nodeId, raftId } = joiner;
    host.identity = { nodeId, raftId, managers: manager.managers() };
    await host.start();
    if (role === "worker") return;
    try {
      await manager.joins.activate(joiner);
    } catch (error) {
      host.wipe();
      await manager.joins.withdraw(joiner);
      throw error;
    }
  }

  #leadingManager(): Manager {
    const { leader } = this;
    if (leader?.manager === undefined) throw new Error("no leader");
    return leader.manager;
  }
}

/** Creates a swarm with one manager, which is ready for writes. */
export async function createSimulatedSwarm(options: SwarmOptions): Promise<SimulatedSwarm> {
  // The members exist before their hosts do.
  let hosts: readonly Host[] = [];
  const clockOf = (raftId: number) => (): number =>
    hosts.find(({ identity }) => identity?.raftId === raftId)?.now() ?? 0;
  const cluster = await createTestCluster<StoreMachine>({
    seed: options.seed,
    members: 1,
    core: { tickMs: 100, heartbeatTicks: 4 },
    stateMachine: (raftId) => {
      const machine = createStoreMachine(clockOf(raftId));
      machine.store.subscribe(options.onApplied);
      return machine;
    },
  });
  const swarm = new SimulatedSwarm(cluster, options);
  hosts = swarm.hosts;
  return swarm;
}
