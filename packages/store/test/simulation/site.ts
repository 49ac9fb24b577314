import { createTestCluster, type TestCluster } from "@waggle/raft/testing";
import type { Transport } from "@waggle/transport";
import { createMemoryNetwork, type MemoryNetwork } from "@waggle/transport/memory";
import type { Network } from "../../src/network.ts";
import { Machine } from "./machine.ts";

const DEADLINE_MS = 90_000;
const IPS = Array.from({ length: 7 }, (_, at) => `10.0.0.${at + 1}`);

/**
 * Five machines in virtual time, as in a StatefulSet: each process gets one of a few IP addresses,
 * and its name leads there only after a while.
 */
export class Site {
  readonly world: TestCluster;
  readonly random: TestCluster["random"];
  readonly machines: readonly Machine[];
  /** The longest time until a name leads to a new process. */
  dnsDelayMs = 0;
  dials = 0;
  readonly #network: MemoryNetwork;
  readonly #dns = new Map<string, string>();
  readonly #transports = new Map<string, Transport>();
  #side = new Set<Machine>();

  private constructor(world: TestCluster) {
    this.world = world;
    this.random = world.random;
    this.#network = createMemoryNetwork({
      latencyMs: () => this.random.range(0.2, 3),
      timers: { schedule: (delayMs, run) => void world.clock.setTimer(delayMs, run) },
    });
    this.machines = [0, 1, 2, 3, 4].map((at) => new Machine(`app-${at}`, this));
  }

  static async create(seed: number): Promise<Site> {
    const stateMachine = () => {
      throw new Error("only the clock of this cluster is used");
    };
    return new Site(await createTestCluster({ seed, members: 0, stateMachine }));
  }

  get serving(): readonly Machine[] {
    return this.machines.filter(({ store }) => store !== undefined);
  }

  /** Starts machines with themselves as the list of peers, or with another one. */
  start(machines: readonly Machine[], peers: readonly Machine[] = machines): void {
    for (const machine of machines) {
      machine.peers = peers;
      machine.start();
    }
  }

  /** Separates these machines from the others, until the next call. */
  partition(side: readonly Machine[]): void {
    this.#side = new Set(side);
    this.#applyPartition();
  }

  pause(msMax: number): Promise<undefined> {
    return this.world.sleep(this.random.range(0, msMax));
  }

  async until(what: string, condition: () => boolean): Promise<void> {
    const deadlineMs = this.world.nowMs + DEADLINE_MS;
    while (!condition()) {
      if (this.world.nowMs > deadlineMs) throw new Error(`waited in vain until ${what}`);
      await this.world.sleep(100);
    }
  }

  /** Waits until these machines serve, and each sees exactly them as voters. */
  untilComplete(machines: readonly Machine[]): Promise<void> {
    const names = machines.map(({ name }) => name).sort();
    return this.until(`${names.join()} are a group`, () => {
      const ids = machines.map(({ store }) => store?.raft.id);
      return machines.every(({ store }) => {
        const members = store?.members() ?? [];
        return (
          members.map(({ name }) => name).join() === names.join() &&
          members.every(({ id, isVoter }) => isVoter && ids.some((own) => own === id)) &&
          members.some(({ isLeader }) => isLeader)
        );
      });
    });
  }

  assignIp(name: string): string {
    const ip = this.random.pick(IPS.filter((each) => this.machines.every((m) => m.ip !== each)));
    this.world.clock.setTimer(this.random.range(0, this.dnsDelayMs), () => {
      if (this.machines.some((each) => each.name === name && each.ip === ip)) {
        this.#dns.set(name, ip);
      }
    });
    return ip;
  }

  releaseIp(ip: string): void {
    void this.#transports.get(ip)?.close();
    this.#transports.delete(ip);
    // Breaks the connections before they can deliver anything more.
    this.#network.partition([[ip]]);
    this.#applyPartition();
  }

  openNetwork(ip: string | undefined, isAlive: () => boolean): Network {
    if (ip === undefined || !isAlive()) throw new Error("the power is off");
    const transport = this.#network.transport(ip);
    this.#transports.set(ip, transport);
    this.#applyPartition();
    return {
      listen: (options) => transport.listen(options),
      close: () => transport.close(),
      dial: async ({ host, port }, options) => {
        this.dials += 1;
        const target = this.#dns.get(host);
        if (target !== undefined) return await transport.dial({ host: target, port }, options);
        throw Object.assign(new Error("ENOTFOUND"), { syscall: "getaddrinfo" });
      },
    };
  }

  #applyPartition(): void {
    this.#network.partition([[...this.#side].flatMap(({ ip }) => ip ?? [])]);
  }
}
