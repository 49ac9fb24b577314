import type { Clock } from "@waggle/raft";
import { createFaultVfs, type FaultVfs } from "@waggle/raft-storage/testing";
import { z } from "zod";
import type { StartStoreOptions, Store } from "../../src/index.ts";
import { FOUNDING_DELAY_MS } from "../../src/limits.ts";
import type { Platform } from "../../src/platform.ts";
import { recoverMember } from "../../src/recover.ts";
import { startMember } from "../../src/start.ts";
import type { Site } from "./site.ts";

export const kinds = { register: { schema: z.string() } };
const PORT = 7100;
const SECRET = "the secret of this simulation";

/** A host with one name, one process at a time, and a disk that the operator can wipe and swap. */
export class Machine {
  readonly name: string;
  readonly address: string;
  readonly #site: Site;
  #disk: FaultVfs;
  #life = 0;
  /** The list in its configuration, which may be outdated. */
  peers: readonly Machine[] = [];
  /** Set while a process runs. Each process gets another one. */
  ip: string | undefined;
  /** Set while the process serves clients. */
  store: Store<typeof kinds> | undefined;
  /** Why the last start was refused. */
  refusal: unknown;
  /** What the current process has logged. */
  log: string[] = [];

  constructor(name: string, site: Site) {
    this.name = name;
    this.address = `${name}:${PORT}`;
    this.#site = site;
    this.#disk = createFaultVfs(this.#diskOptions());
  }

  /** Ends the current process, and starts one that a supervisor restarts if it ends by itself. */
  start(options: Partial<StartStoreOptions<typeof kinds>> = {}): void {
    this.crash();
    this.ip = this.#site.assignIp(this.name);
    this.refusal = undefined;
    this.log = [];
    this.#record(`starts with ${this.peers.map(({ name }) => name).join()}`);
    void this.#run(this.#life, options);
  }

  /** Stops the process in good order. */
  async stop(): Promise<void> {
    await this.store?.close();
    this.crash();
  }

  /** Cuts the power. */
  crash(): void {
    this.replaceDisk(this.#disk);
  }

  /** Cuts the power, and returns a copy of the disk. */
  copyDisk(): FaultVfs {
    const copy = this.#disk;
    this.crash();
    return copy;
  }

  /** Cuts the power, and installs a copy of a disk, or an empty one. */
  replaceDisk(disk: FaultVfs = createFaultVfs(this.#diskOptions())): void {
    if (this.ip !== undefined || disk !== this.#disk) {
      this.#record(disk === this.#disk ? "stops" : "gets another disk");
    }
    this.#life += 1;
    if (this.ip !== undefined) this.#site.releaseIp(this.ip);
    this.ip = undefined;
    this.store = undefined;
    this.#disk = disk.reboot(this.#diskOptions());
  }

  async recover(from?: Uint8Array): Promise<void> {
    this.crash();
    await recoverMember({ kinds, directory: "/data", name: this.name, from }, this.#platform());
  }

  async #run(life: number, options: Partial<StartStoreOptions<typeof kinds>>): Promise<void> {
    const platform = this.#platform();
    const write = (message: string) => {
      if (life !== this.#life) return;
      this.log.push(message);
      this.#record(message);
    };
    try {
      const store = await startMember(
        {
          kinds,
          directory: "/data",
          name: this.name,
          peers: this.peers.map(({ address }) => address),
          secret: SECRET,
          listen: `${this.ip}:${PORT}`,
          clock: platform.clock,
          snapshots: { intervalEntries: this.#site.random.pick([30, 1_000]), trailingEntries: 3 },
          logger: { debug: () => undefined, info: () => undefined, warn: write, error: write },
          onError: () => undefined,
          ...options,
        },
        platform,
      );
      if (life !== this.#life) return;
      this.store = store;
      this.#record("serves");
      if ((await store.closed) === undefined || life !== this.#life) return;
      this.store = undefined;
      platform.clock.setTimer(500, () => this.start(options));
    } catch (error) {
      if (life === this.#life) this.refusal = error;
      write(`did not start: ${String(error)}`);
    }
  }

  #platform(): Platform {
    const { world, random } = this.#site;
    const life = this.#life;
    const clock: Clock = {
      now: () => world.nowMs,
      setTimer: (delayMs, run) => world.clock.setTimer(delayMs, () => life === this.#life && run()),
    };
    return {
      clock,
      random: () => random.next(),
      disk: { vfs: this.#disk, segmentBytes: 16_384, idleMarkMs: 0, nowMs: () => world.nowMs },
      foundingDelayMs: FOUNDING_DELAY_MS,
      openNetwork: () =>
        Promise.resolve(this.#site.openNetwork(this.ip, () => life === this.#life)),
    };
  }

  #diskOptions() {
    const { world, random } = this.#site;
    const delay = () => world.sleep(random.range(0.05, 1));
    return { random: () => random.next(), names: "any" as const, delay };
  }

  #record(what: string): void {
    this.#site.world.record(this.name, what);
  }
}
