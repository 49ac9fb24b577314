import type { Random } from "@waggle/simkit";
import type { SimulatedHost, SimulatedSwarm } from "../../src/testing/index.ts";
import { DATA_DIRECTORY } from "../../src/testing/host.ts";
import type { DataLedger } from "./data-ledger.ts";
import { beginShortage } from "./shortage.ts";
import type { StandbyChecker } from "./standby-checker.ts";

const MINUTE_MS = 60_000;
const CLOCK_JUMPS_MS = [1, -1, 10, -10, 60, -60, 24 * 60, -24 * 60, 5 * 24 * 60].map(
  (minutes) => minutes * MINUTE_MS,
);

export interface TroublemakerOptions {
  readonly swarm: SimulatedSwarm;
  readonly random: Random;
  readonly count: (what: string) => void;
  readonly ledger: DataLedger;
  readonly standbys: StandbyChecker;
}

/** Makes trouble for hosts, their disks, their clocks and their network. */
export class Troublemaker {
  readonly #options: TroublemakerOptions;
  readonly #troubles: readonly (readonly [string, () => Promise<void> | void])[];
  #hasMovedHost = false;

  constructor(options: TroublemakerOptions) {
    this.#options = options;
    const { random } = options;
    const { network } = options.swarm;
    this.#troubles = [
      ["crash", () => this.#crash(this.#pick(), "process")],
      ["power loss", () => this.#crash(this.#pick(), "power")],
      ["power loss of all managers", () => this.#powerLossOfManagers()],
      ["lost task records", () => this.#loseRecords(this.#pick())],
      ["restart", () => this.#restart(this.#pick())],
      ["new address", () => this.#changeAddress(this.#pick())],
      ["partition", () => this.#partition()],
      ["one-way partition", () => this.#cutOneWay()],
      ["slow links", () => this.#worsenLinks((from, to) => network.slow(from, to, [50, 400]))],
      [
        "packet loss",
        () => this.#worsenLinks((from, to) => network.lose(from, to, random.range(0.05, 0.5))),
      ],
      ["heal", () => network.heal()],
      ["set a clock", () => this.#setClock()],
      ["set a clock", () => this.#setClock()],
      ["freeze", () => this.#freeze(this.#pick())],
      ["starved CPU", () => this.#starve(this.#pick())],
      ["sudden shortage", () => this.#starveMany()],
      ["full disk", () => this.#fillDisk(this.#pick())],
      ["read-only disk", () => this.#breakDisk(this.#pick())],
      ["dead Engine", () => this.#pick().tasks.stopEngine("kill", random.range(100, 5_000))],
      ["frozen Engine", () => this.#pick().tasks.stopEngine("freeze", random.range(100, 15_000))],
      ["prune", () => this.#pick().tasks.prune()],
      ["suspend all hosts", () => options.swarm.suspend(random.range(1, 180) * MINUTE_MS)],
    ];
  }

  /** Does one of the troubles. Never rejects because of the swarm's state. */
  async act(): Promise<void> {
    const { random, count } = this.#options;
    const [name, run] = random.pick(this.#troubles);
    count(name);
    await run();
  }

  /** Does one of the troubles that need volumes. */
  async harmData(): Promise<void> {
    const { random, count } = this.#options;
    const [name, run] = random.pick<readonly [string, () => Promise<void> | void]>([
      ["prune volumes", () => this.#pruneVolumes(this.#pick())],
      ["lost mount", () => this.#loseMount(this.#pick())],
      ["damaged copy", () => this.#damageCopy()],
    ]);
    count(name);
    await run();
  }

  /** Ends all troubles, and starts the hosts that are down. */
  async mend(): Promise<void> {
    const { swarm } = this.#options;
    swarm.network.heal();
    for (const host of swarm.hosts) {
      host.clockAheadMs = 0;
      host.starve(0);
      host.disk.isFull = false;
      host.tasks.volumes.unmounted.clear();
    }
    await Promise.all(swarm.hosts.map((host) => this.#repairDisk(host)));
    await Promise.all(swarm.hosts.map((host) => this.#startIfDown(host)));
  }

  #pick(): SimulatedHost {
    return this.#options.random.pick(this.#options.swarm.hosts);
  }

  async #crash(host: SimulatedHost, kind: "process" | "power"): Promise<void> {
    if (!host.isRunning) return;
    host.crash(kind);
    await this.#startLater(host);
  }

  /** Once in a run: nodes that all move while they are apart cannot find each other. */
  async #changeAddress(host: SimulatedHost): Promise<void> {
    const files = await host.disk.list(DATA_DIRECTORY).catch((): string[] => []);
    if (this.#hasMovedHost || !host.isRunning || !files.includes("address.json")) return;
    this.#hasMovedHost = true;
    host.changeAddress(`192.168.200.${host.number}`);
    if (this.#options.random.chance(0.5)) await this.#crash(host, "power");
  }

  async #loseRecords(host: SimulatedHost): Promise<void> {
    if (!host.isRunning || host.disk.isReadOnly) return;
    host.crash("process");
    await host.disk.byHand().remove(`${DATA_DIRECTORY}/agent/tasks`);
    await this.#startLater(host);
  }

  /**
   * Nothing protects a volume without a container, so this spares the hosts with the latest data.
   */
  #pruneVolumes(host: SimulatedHost): void {
    const { ledger, standbys } = this.#options;
    if (ledger.dependsOn(host)) return;
    standbys.forgetOldCopies(host);
    host.tasks.prune({ volumes: true });
  }

  /** The disk of the volumes is missing after a reboot, until somebody mounts it. */
  async #loseMount(host: SimulatedHost): Promise<void> {
    const { random, swarm } = this.#options;
    const { contents, unmounted } = host.tasks.volumes;
    if (!host.isRunning || !contents.has("shop_data")) return;
    unmounted.add("shop_data");
    await this.#crash(host, "power");
    await swarm.sleep(random.range(100, 15_000));
    unmounted.clear();
  }

  #damageCopy(): void {
    const { random, swarm, ledger } = this.#options;
    const stores = swarm.hosts
      .filter((host) => !ledger.isMovingTo(host))
      .flatMap(({ tasks: { volumes } }) =>
        Array.from(volumes.stores.copies, ([id, copy]) => ({ id, copy, on: volumes.stores })),
      )
      .filter(({ copy }) => copy.reported !== undefined);
    if (stores.length === 0) return;
    const { id, copy, on } = random.pick(stores);
    on.damage(id, random.pick([copy, copy, ...(copy.earlier ?? []).slice(-1)]).id);
  }

  async #powerLossOfManagers(): Promise<void> {
    const managers = this.#options.swarm.hosts.filter(({ manager }) => manager !== undefined);
    await Promise.all(managers.map((host) => this.#crash(host, "power")));
  }

  async #restart(host: SimulatedHost): Promise<void> {
    if (!host.isRunning) return;
    await host.stop();
    await this.#startLater(host);
  }

  async #startLater(host: SimulatedHost): Promise<void> {
    const { random, swarm } = this.#options;
    await swarm.sleep(random.range(100, random.chance(0.5) ? 2_000 : 15_000));
    await this.#startIfDown(host);
  }

  async #startIfDown(host: SimulatedHost): Promise<void> {
    if (!host.isStarted && !host.disk.isReadOnly) await host.start();
  }

  #partition(): void {
    const { random, swarm } = this.#options;
    const side = new Set(swarm.hosts.filter(() => random.chance(0.3)));
    for (const a of swarm.hosts) {
      for (const b of swarm.hosts) {
        if (side.has(a) !== side.has(b)) swarm.network.cut(a, b);
      }
    }
  }

  #cutOneWay(): void {
    const { random, swarm } = this.#options;
    const from = this.#pick();
    for (const to of swarm.hosts) {
      if (to !== from && random.chance(0.5)) swarm.network.cut(from, to);
    }
  }

  #worsenLinks(worsen: (from: SimulatedHost, to: SimulatedHost) => void): void {
    const host = this.#pick();
    for (const other of this.#options.swarm.hosts) {
      if (other === host) continue;
      worsen(host, other);
      worsen(other, host);
    }
  }

  async #setClock(): Promise<void> {
    const { random, swarm } = this.#options;
    const host = random.chance(0.5) ? (swarm.leader ?? this.#pick()) : this.#pick();
    host.clockAheadMs = random.pick(CLOCK_JUMPS_MS);
    await swarm.sleep(random.range(100, 20_000));
    if (random.chance(0.5)) host.clockAheadMs = 0;
  }

  #freeze(host: SimulatedHost): void {
    const { random } = this.#options;
    host.freeze(random.range(100, random.chance(0.5) ? 3_000 : 20_000));
  }

  async #starve(host: SimulatedHost): Promise<void> {
    const { random, swarm } = this.#options;
    host.starve(random.range(50, 3_000));
    await swarm.sleep(random.range(1_000, 20_000));
    host.starve(0);
  }

  async #starveMany(): Promise<void> {
    const { random, swarm } = this.#options;
    const slow = swarm.hosts.filter(() => random.chance(0.4));
    const end = beginShortage(swarm, slow, random.range(300, 4_000));
    await swarm.sleep(random.range(1_000, 20_000));
    end();
  }

  /** As with a real disk, only a reboot ends it. */
  async #breakDisk(host: SimulatedHost): Promise<void> {
    const { random, swarm } = this.#options;
    if (!host.isRunning) return;
    host.disk.isReadOnly = true;
    await swarm.sleep(random.range(100, 15_000));
    await this.#repairDisk(host);
  }

  async #repairDisk(host: SimulatedHost): Promise<void> {
    if (!host.disk.isReadOnly) return;
    host.disk.isReadOnly = false;
    host.crash("power");
    await host.start();
  }

  async #fillDisk({ disk }: SimulatedHost): Promise<void> {
    const { random, swarm } = this.#options;
    disk.isFull = true;
    await swarm.sleep(random.range(100, 15_000));
    disk.isFull = false;
  }
}
