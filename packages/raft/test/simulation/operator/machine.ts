import type { RaftStore } from "@waggle/raft-storage";
import { openFileStore } from "@waggle/raft-storage/file";
import { createFaultVfs, type FaultVfs, type FaultVfsOptions } from "@waggle/raft-storage/testing";
import { createRaftNode, isRaftNodeError, type NodeId, type RaftNode } from "../../../src/index.ts";
import type { TestCluster } from "../../../src/testing/index.ts";
import { methodsOf } from "../../gated-store.ts";
import type { Application, CreateApplication } from "./application.ts";

/** One process at a time with one id, and a disk that the operator can wipe, copy and swap. */
export class Machine {
  readonly id: NodeId;
  readonly #world: TestCluster;
  readonly #createApplication: CreateApplication;
  #disk: FaultVfs;
  #life = 0;
  /** As in the programs of the manual, each start has the same options. */
  founders: readonly NodeId[] | undefined;
  /** False for a store that keeps no identity. */
  hasMetadata = true;
  release = 0;
  /** Whether the operator has given this machine a reason to fail. */
  isTampered = false;
  /** False in the documented cases in which a member gives wrong answers until it is found out. */
  hasClients = true;
  /** Why the last process failed, or did not start. */
  failure: unknown;
  process: { node: RaftNode; serve: ReturnType<Application["connect"]> } | undefined;

  constructor(id: NodeId, world: TestCluster, createApplication: CreateApplication) {
    this.id = id;
    this.#world = world;
    this.#createApplication = createApplication;
    this.#disk = createFaultVfs(this.#diskOptions());
  }

  get isRunning(): boolean {
    return this.process?.node.status().state === "running";
  }

  get node(): RaftNode {
    return this.process!.node;
  }

  openStore(): Promise<RaftStore> {
    const nowMs = () => this.#world.nowMs;
    const vfs = this.#disk;
    return openFileStore({ directory: "/raft", segmentBytes: 16_384, idleMarkMs: 0, nowMs, vfs });
  }

  /** Ends the current process, if there is one, and starts a new one. */
  async start(): Promise<void> {
    this.crash();
    const { clock, network, random } = this.#world;
    const life = this.#life;
    const application = this.#createApplication(clock, this.release);
    const log = (message: string) => (life === this.#life ? this.#record(message) : undefined);
    this.failure = undefined;
    const store = await this.openStore();
    try {
      const node = await createRaftNode({
        id: this.id,
        core: {
          random: () => random.next(),
          bootstrap: this.founders && { voters: this.founders },
        },
        storage: this.hasMetadata ? store : methodsOf(store),
        transport: network.transport(this.id),
        stateMachine: application.stateMachine,
        snapshots: { intervalEntries: random.pick([30, 1_000]), trailingEntries: 3 },
        clock,
        logger: { debug: () => undefined, info: () => undefined, warn: log, error: log },
      });
      node.subscribe((event) => {
        log(JSON.stringify(event));
        if (life !== this.#life) return;
        if (event.type === "failed") this.failure = event.error;
        if (event.type === "state-differs") this.failure = new Error("the state hashes differ");
      });
      this.process = { node, serve: application.connect(node) };
      log("started");
    } catch (error) {
      if (!isRaftNodeError(error)) throw error;
      this.failure = error;
      log(`did not start: ${error.code}`);
    }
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
    if (this.process !== undefined) this.#record("lost power");
    this.#life += 1;
    this.#world.network.reset(this.id);
    this.#disk = disk.reboot(this.#diskOptions());
    void this.process?.node.stop();
    this.process = undefined;
  }

  #diskOptions(): FaultVfsOptions {
    const world = this.#world;
    const delay = () => world.sleep(world.random.range(0.05, 1));
    return { random: () => world.random.next(), names: "any", delay };
  }

  #record(what: string): void {
    this.#world.record(`member ${this.id}`, what);
  }
}
