import type { Random } from "@waggle/simkit";
import type { Host } from "./host.ts";
import type { SimulatedSwarm } from "./swarm.ts";

const HOSTS_MAX = 6;
const MINUTE_MS = 60_000;
const CLOCK_JUMPS_MS = [1, -1, 10, -10, 60, -60, 24 * 60, -24 * 60, 5 * 24 * 60].map(
  (minutes) => minutes * MINUTE_MS,
);

export interface TroublemakerOptions {
  readonly swarm: SimulatedSwarm;
  readonly random: Random;
  readonly count: (what: string) => void;
}

/** Makes trouble for hosts, their clocks and their network. */
export class Troublemaker {
  readonly #options: TroublemakerOptions;
  readonly #troubles: readonly (readonly [string, () => Promise<void> | void])[];

  constructor(options: TroublemakerOptions) {
    this.#options = options;
    const { random } = options;
    this.#troubles = [
      ["crash", () => this.#crash(this.#pick(), "process")],
      ["power loss", () => this.#crash(this.#pick(), "power")],
      ["power loss of all managers", () => this.#powerLossOfManagers()],
      ["restart", () => this.#restart(this.#pick())],
      ["partition", () => this.#partition()],
      ["one-way partition", () => this.#cutOneWay()],
      ["slow links", () => this.#slowLinks()],
      ["heal", () => options.swarm.network.heal()],
      ["set a clock", () => this.#setClock()],
      ["set a clock", () => this.#setClock()],
      ["join", () => this.#join(random.chance(0.3) ? "manager" : "worker")],
      ["remove by force", () => this.#removeWorker()],
      ["demote", () => this.#demote()],
    ];
  }

  /** Does one of the troubles. Never rejects because of the swarm's state. */
  async act(): Promise<void> {
    const { random, count } = this.#options;
    const [name, run] = random.pick(this.#troubles);
    count(name);
    await run();
  }

  /** Ends all troubles, and starts the hosts that are down. */
  async mend(): Promise<void> {
    const { swarm } = this.#options;
    swarm.network.heal();
    for (const host of swarm.hosts) host.clockAheadMs = 0;
    await Promise.all(swarm.hosts.map((host) => this.#startIfDown(host)));
  }

  #pick(): Host {
    return this.#options.random.pick(this.#options.swarm.hosts);
  }

  async #crash(host: Host, kind: "process" | "power"): Promise<void> {
    if (!host.isRunning) return;
    host.crash(kind);
    await this.#startLater(host);
  }

  async #powerLossOfManagers(): Promise<void> {
    const managers = this.#options.swarm.hosts.filter(({ manager }) => manager !== undefined);
    await Promise.all(managers.map((host) => this.#crash(host, "power")));
  }

  async #restart(host: Host): Promise<void> {
    if (!host.isRunning) return;
    await host.stop();
    await this.#startLater(host);
  }

  async #startLater(host: Host): Promise<void> {
    const { random, swarm } = this.#options;
    await swarm.cluster.sleep(random.range(100, random.chance(0.5) ? 2_000 : 15_000));
    await this.#startIfDown(host);
  }

  async #startIfDown(host: Host): Promise<void> {
    if (host.identity !== undefined && !host.isStarted) await host.start();
  }

  #partition(): void {
    const { random, swarm } = this.#options;
    const side = new Set(swarm.hosts.filter(() => random.chance(0.3)));
    for (const a of swarm.hosts) {
      for (const b of swarm.hosts) {
        if (side.has(a) !== side.has(b)) swarm.network.cut(a.number, b.number);
      }
    }
  }

  #cutOneWay(): void {
    const { random, swarm } = this.#options;
    const from = this.#pick();
    for (const to of swarm.hosts) {
      if (to !== from && random.chance(0.5)) swarm.network.cut(from.number, to.number);
    }
  }

  #slowLinks(): void {
    const { swarm } = this.#options;
    const slow = this.#pick();
    for (const { number } of swarm.hosts) {
      if (number === slow.number) continue;
      swarm.network.slow(slow.number, number, [50, 400]);
      swarm.network.slow(number, slow.number, [50, 400]);
    }
  }

  async #setClock(): Promise<void> {
    const { random, swarm } = this.#options;
    const host = random.chance(0.5) ? (swarm.leader ?? this.#pick()) : this.#pick();
    host.clockAheadMs = random.pick(CLOCK_JUMPS_MS);
    await swarm.cluster.sleep(random.range(100, 20_000));
    if (random.chance(0.5)) host.clockAheadMs = 0;
  }

  async #join(role: "worker" | "manager"): Promise<void> {
    const { swarm } = this.#options;
    const free = swarm.hosts.find(({ identity }) => identity === undefined);
    if (free === undefined && swarm.hosts.length >= HOSTS_MAX) return;
    await this.#try(() => swarm.join(free ?? swarm.addHost(), role));
  }

  async #removeWorker(): Promise<void> {
    const { random, swarm } = this.#options;
    const workers = swarm.hosts.filter(
      ({ identity }) => identity !== undefined && identity.raftId === undefined,
    );
    if (workers.length < 2) return;
    const host = random.pick(workers);
    const { nodeId } = host.identity!;
    const control = swarm.leader?.manager?.control;
    if (control === undefined) return;
    await this.#try(async () => {
      await control.removeNode({ id: nodeId, force: true });
      // Without its user's help, the node must stop its tasks when it learns of the removal.
      if (random.chance(0.5)) return;
      await swarm.cluster.sleep(random.range(0, 5_000));
      if (host.identity?.nodeId === nodeId) host.wipe();
    });
  }

  async #demote(): Promise<void> {
    const { random, swarm } = this.#options;
    const managers = swarm.hosts.filter(({ manager }) => manager !== undefined);
    const control = swarm.leader?.manager?.control;
    if (managers.length < 3 || control === undefined) return;
    await this.#try(async () => {
      const { node } = await control.getNode(random.pick(managers).identity!.nodeId);
      await control.updateNode({
        id: node.id,
        version: node.version,
        spec: { ...node.spec, role: "worker" },
      });
    });
  }

  /** A swarm in trouble refuses some requests. */
  async #try(run: () => Promise<void>): Promise<void> {
    try {
      await run();
    } catch (error) {
      this.#options.count(`refused: ${error instanceof Error ? error.message : String(error)}`);
    }
  }
}
