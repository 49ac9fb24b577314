import type { TestCluster } from "@waggle/raft/testing";
import type { Random } from "@waggle/simkit";
import type { Manager } from "@waggle/swarm-manager";
import type { SwarmStore } from "@waggle/swarm-state";
import { formatAddress } from "@waggle/transport";
import { addressOfHost, type HostNetwork } from "./host-network.ts";
import { Machine } from "./machine.ts";
import { type HostIdentity, type NodeProcess, startNode } from "./node-process.ts";
import { RecordDisk } from "./record-disk.ts";
import type { StoreMachine } from "./state-machine.ts";

/** Unix time at which each run starts. */
const EPOCH_MS = 1_800_000_000_000;

/** What all hosts share. */
export interface HostParts {
  readonly cluster: TestCluster<StoreMachine>;
  readonly network: HostNetwork;
  readonly newRaftId: () => number;
  /** Whether tasks misbehave now. */
  readonly isTroubled: () => boolean;
  readonly warn: (host: number, text: string) => void;
}

/** A machine with a node. Its disk and its tasks survive the node's processes. */
export class Host {
  readonly number: number;
  readonly address: string;
  readonly machine: Machine;
  /** How far the system clock is ahead of the others. */
  clockAheadMs = 0;
  identity: HostIdentity | undefined;
  readonly #parts: HostParts;
  readonly #random: Random;
  readonly #records: RecordDisk;
  #life = 0;
  #isStarted = false;
  #frozenUntilMs = 0;
  #process: NodeProcess | undefined;

  constructor(number: number, parts: HostParts, random: Random) {
    const { cluster, isTroubled } = parts;
    this.number = number;
    this.address = formatAddress(addressOfHost(number));
    this.#parts = parts;
    this.#random = random;
    this.machine = new Machine({
      random: random.fork("machine"),
      setTimer: (delayMs, run) => cluster.clock.setTimer(delayMs, run),
      isTroubled,
    });
    this.#records = new RecordDisk({
      random: random.fork("records"),
      sleep: (ms) => cluster.sleep(ms),
    });
  }

  /** Whether the process is starting or runs. */
  get isStarted(): boolean {
    return this.#isStarted;
  }

  get isRunning(): boolean {
    return this.#process !== undefined;
  }

  get manager(): Manager | undefined {
    return this.#process?.manager;
  }

  /** The manager's store. */
  get store(): SwarmStore | undefined {
    return this.manager === undefined ? undefined : this.#process?.store;
  }

  /** Unix milliseconds by the host's system clock. */
  now(): number {
    return Math.floor(EPOCH_MS + this.#parts.cluster.nowMs + this.clockAheadMs);
  }

  /** Starts the node with its stored identity. Resolves too if the process ends meanwhile. */
  async start(): Promise<void> {
    const life = (this.#life += 1);
    this.#isStarted = true;
    const isOver = (): boolean => life !== this.#life;
    try {
      const process = await this.#run(isOver);
      if (!isOver()) this.#process = process;
    } catch (error) {
      if (!isOver()) throw error;
    }
  }

  /** Ends the process at once. `power` also loses data that was not synced, and ends all tasks. */
  crash(kind: "process" | "power"): void {
    const { cluster, network } = this.#parts;
    this.#life += 1;
    this.#isStarted = false;
    this.#process = undefined;
    const raftId = this.identity?.raftId;
    if (cluster.members.some(({ id }) => id === raftId)) cluster.crash(raftId!, kind);
    if (kind === "power") this.machine.powerLoss();
    network.close(this.number);
  }

  /** Ends the process as for an update of the software: the tasks go on. */
  async stop(): Promise<void> {
    const process = this.#process;
    await process?.stop();
    if (process !== undefined && process === this.#process) this.crash("process");
  }

  /** Holds back the timers of the process, except those of Raft. Cut its links too. */
  freeze(durationMs: number): void {
    this.#frozenUntilMs = this.#parts.cluster.nowMs + durationMs;
  }

  /** Ends the node and removes everything that it has stored. */
  wipe(): void {
    this.crash("power");
    this.#records.wipe();
    this.identity = undefined;
  }

  #run(isOver: () => boolean): Promise<NodeProcess> {
    const { cluster, network, newRaftId, warn } = this.#parts;
    return startNode({
      address: addressOfHost(this.number),
      clock: {
        now: () => this.now(),
        monotonic: () => cluster.nowMs,
        setTimer: (delayMs, run) => {
          const fire = (): void => {
            const frozenMs = this.#frozenUntilMs - cluster.nowMs;
            if (frozenMs > 0) cancel = cluster.clock.setTimer(frozenMs, fire);
            else if (!isOver()) run();
          };
          let cancel = cluster.clock.setTimer(delayMs, fire);
          return () => cancel();
        },
      },
      random: this.#random.fork(`life ${this.#life}`),
      openPort: (handlers) => network.open(this.number, handlers),
      cluster,
      executor: this.machine.executor,
      recordFiles: this.#records.open(),
      description: {
        hostname: `host-${this.number}`,
        platform: { os: "linux", architecture: "x86_64" },
        resources: { nanoCpus: 4e9, memoryBytes: 2 ** 30 },
        engine: { version: "1", labels: {}, executors: ["process"] },
        address: this.address,
      },
      newRaftId,
      identity: () => this.identity!,
      remember: (change) => {
        if (!isOver() && this.identity !== undefined) {
          this.identity = { ...this.identity, ...change };
        }
      },
      warn: (facts, text) => {
        if (!isOver()) warn(this.number, `${text} ${textOf(facts)}`);
      },
    });
  }
}

function textOf(facts: object): string {
  return "error" in facts ? String(facts.error) : JSON.stringify(facts);
}
