import { createServer } from "node:http";
import { Duplex, PassThrough } from "node:stream";
import { type Client, createClient } from "@waggle/client";
import { createEngineApi, type EnginePorts, type SwarmPort } from "@waggle/engine-api";
import type { Random } from "@waggle/simkit";
import type { ResumeTasks } from "@waggle/swarm-agent";
import type { CallWebhook } from "@waggle/swarm-manager";
import type { ChangeEvent, View } from "@waggle/swarm-state";
import { messageOf, NodeError } from "../base/errors.ts";
import type { Logger } from "../base/logger.ts";
import type { Platform } from "../base/platform.ts";
import { type LaunchedNode, launchNode } from "../launch.ts";
import type { RunningManager } from "../manager/manager.ts";
import type { Member } from "../membership/member.ts";
import { SimulatedDisk } from "./disk.ts";
import { NetworkTables } from "./host-network.ts";
import type { SimulatedNetwork } from "./network.ts";
import { SimulatedProcess } from "./process.ts";
import type { ProgramEvent } from "./programs.ts";
import { seededRandom } from "./random.ts";
import { SimulatedTasks } from "./tasks.ts";
import type { VirtualTime } from "./time.ts";
import { simulatedWeb } from "./web.ts";
import { SimulatedFences } from "./fences.ts";

/** The Engine API of a simulated node. */
interface MemoryApi {
  readonly ports: EnginePorts;
  /** Opens an HTTP connection. */
  connect(): Duplex;
  /** Cuts all connections. */
  close(): Promise<void>;
}

function serverOf({ listener, upgradeListener }: ReturnType<typeof createEngineApi>) {
  return createServer(listener).on("upgrade", upgradeListener);
}

function serveInMemory(ports: EnginePorts): Promise<MemoryApi> {
  const streams = new Set<Duplex>();
  let server: ReturnType<typeof createServer> | undefined;
  return Promise.resolve({
    ports,
    connect: () => {
      server ??= serverOf(createEngineApi(ports));
      const [up, down] = [new PassThrough(), new PassThrough()];
      const stream = duplexOf(up, down);
      streams.add(stream.once("close", () => streams.delete(stream)));
      server.emit("connection", stream);
      return duplexOf(down, up);
    },
    close: () => {
      for (const stream of streams) stream.destroy();
      return Promise.resolve();
    },
  });
}

/** Unix time at which each run starts. */
export const EPOCH_MS = 1_800_000_000_000;

/** The data directory on each simulated disk. */
export const DATA_DIRECTORY = "/host/waggle";

const FACTS = {
  operatingSystem: "simulated",
  osType: "linux",
  architecture: "x86_64",
  kernelVersion: "",
  cpus: 4,
  memoryBytes: 2 ** 30,
};

/** What all hosts share. */
export interface HostDependencies {
  readonly time: VirtualTime;
  readonly network: SimulatedNetwork;
  /** The time that all hosts have slept. */
  readonly skippedMs: () => number;
  readonly isTroubled: () => boolean;
  readonly onApplied: (event: ChangeEvent, view: View) => void;
  readonly onProgram?: ((host: SimulatedHost, event: ProgramEvent) => void) | undefined;
  readonly onWebhook?: CallWebhook | undefined;
}

/** A machine that runs the real node. Its disk and its tasks survive the node's processes. */
export class SimulatedHost {
  /** Counts from 1. */
  readonly number: number;
  /** `host-1`, … */
  readonly name: string;
  readonly disk: SimulatedDisk;
  readonly tasks: SimulatedTasks;
  readonly tables = new NetworkTables();
  readonly fences: SimulatedFences;
  /** Calls the node's Engine API. Pass its promises to `settle`. */
  readonly client: Client;
  /** How far the system clock is ahead of the others. */
  clockAheadMs = 0;
  /** `--resume-tasks` for the next start. */
  resumeTasks: ResumeTasks = "none";
  readonly #deps: HostDependencies;
  readonly #random: Random;
  #ip: string;
  #starts = 0;
  #boots = 0;
  #process: SimulatedProcess | undefined;
  #node: LaunchedNode<MemoryApi> | undefined;
  #lastNodeId: string | undefined;

  constructor(number: number, deps: HostDependencies, random: Random) {
    const { time, isTroubled } = deps;
    const setTimer = (delayMs: number, run: () => void) => time.setTimer(delayMs, run);
    this.number = number;
    this.name = `host-${number}`;
    this.#ip = `192.168.${number >> 8}.${number & 255}`;
    this.#deps = deps;
    this.#random = random;
    this.disk = new SimulatedDisk(random.fork("disk"));
    this.fences = new SimulatedFences(time);
    this.tasks = new SimulatedTasks({
      hostname: this.name,
      random: random.fork("tasks"),
      now: () => Math.floor(EPOCH_MS + time.nowMs + this.clockAheadMs),
      setTimer,
      isTroubled,
      onProgram: (event) => {
        deps.onProgram?.(this, event);
      },
    });
    this.client = createClient({
      connect: () => this.connect(),
      clock: { now: () => time.nowMs, setTimer },
    });
  }

  /** Opens a connection to the node's Engine API. */
  connect(): Duplex {
    return this.#running().api.connect();
  }

  get ip(): string {
    return this.#ip;
  }

  /** Whether the node is starting or runs. */
  get isStarted(): boolean {
    return this.#process !== undefined;
  }

  get isRunning(): boolean {
    return this.#node !== undefined;
  }

  /** `undefined` if the host is in no swarm. */
  get nodeId(): string | undefined {
    const state = this.#node?.state;
    return state ? (state.member?.identity ?? state.locked)?.nodeId : this.#lastNodeId;
  }

  /**
   * Changes the membership without HTTP.
   * @throws NodeError `unavailable` if the node does not run.
   */
  get membership(): SwarmPort {
    return this.#running().api.ports.swarm;
  }

  /** Reaches tasks on any node, as the Engine API of this manager does. */
  get taskAccess(): EnginePorts["tasks"] {
    return this.#running().api.ports.tasks;
  }

  /** Reads logs on any node, as the Engine API of this manager does. */
  get logs(): EnginePorts["logs"] {
    return this.#running().api.ports.logs;
  }

  /** The running node's internals, for assertions. They can change in any release. */
  get member(): Member | undefined {
    return this.#node?.state.member;
  }

  get manager(): RunningManager | undefined {
    return this.member?.manager;
  }

  /** Starts the node. Never resolves if its process ends meanwhile. */
  async start(): Promise<void> {
    const { time, network, skippedMs, onApplied } = this.#deps;
    if (this.isStarted) throw new NodeError("invalid-argument", `${this.name} was already started`);
    const monotonic = (): number => time.nowMs + skippedMs();
    const now = (): number => Math.floor(EPOCH_MS + monotonic() + this.clockAheadMs);
    const process = (this.#process = new SimulatedProcess(time, { now, monotonic }));
    time.record(this.name, "start");
    network.setSilent(this, false);
    const launched = launchNode(
      {
        hostname: this.name,
        dataDirectory: DATA_DIRECTORY,
        listenAddress: undefined,
        engineSocket: undefined,
        resumeTasks: this.resumeTasks,
        diskWarningPercent: 10,
        program: { version: "0.0.0", nameStandIn: [""] },
        platform: this.#platformOf(process),
        logger: this.#loggerOf(process),
        onStore: (store) => store.subscribe((event) => onApplied(event, store.view())),
      },
      serveInMemory,
    );
    await launched.then(
      (node) => process.call(() => void (this.#node = node)),
      (error: unknown) =>
        process.call(() => {
          this.#end();
          throw error;
        }),
    );
  }

  /** Stops the node as SIGTERM does. Its tasks continue, unless `stopTasks` is set. */
  async stop({ stopTasks = false }: { readonly stopTasks?: boolean } = {}): Promise<void> {
    const node = this.#running();
    await node.stop({ stopTasks });
    if (node === this.#node) this.#end();
  }

  /**
   * Kills the node. `power` also loses data that was not synced, ends all tasks, and tells nobody.
   */
  crash(kind: "process" | "power"): void {
    this.#deps.time.record(this.name, `crash: ${kind}`);
    if (kind === "power") this.#deps.network.setSilent(this, true);
    this.#end();
    if (kind === "process") return;
    this.#boots += 1;
    this.disk.powerLoss();
    this.tasks.powerLoss();
    this.tables.clear();
    this.fences.clear();
    this.tables.routes.clear();
  }

  /**
   * Gives the machine an unused IP address in place of its own, as DHCP may. Nothing responds at
   * the former one.
   */
  changeAddress(ip: string): void {
    const { time, network } = this.#deps;
    time.record(this.name, `new address: ${ip}`);
    network.setSilent(this, true);
    this.#ip = ip;
    network.setSilent(this, !this.isStarted);
  }

  /**
   * Makes the node's timers late by this time, as a shortage of CPU does. 0 or a restart ends it.
   */
  starve(lagMs: number): void {
    if (this.#process !== undefined) this.#process.lagMs = lagMs;
  }

  /** Halts the node for this time, as SIGSTOP does. Its tasks continue. */
  freeze(durationMs: number): void {
    const { time, network } = this.#deps;
    const process = this.#process;
    if (process === undefined) return;
    time.record(this.name, `freeze: ${durationMs} ms`);
    process.freeze(durationMs);
    network.setSilent(this, true);
    process.clock.setTimer(durationMs, () => network.setSilent(this, false));
  }

  /** Cuts the power and replaces the disk with an empty one. */
  wipe(): void {
    this.crash("power");
    this.disk.wipe();
    this.#lastNodeId = undefined;
  }

  #running(): LaunchedNode<MemoryApi> {
    if (this.#node !== undefined) return this.#node;
    throw new NodeError("unavailable", `the node of ${this.name} does not run`);
  }

  #end(): void {
    this.#lastNodeId = this.nodeId;
    this.#process?.end();
    void this.#node?.api.close();
    this.#process = undefined;
    this.#node = undefined;
  }

  #platformOf(process: SimulatedProcess): Platform {
    const { time, network, onWebhook } = this.#deps;
    const newKey = btoa(`${this.name}, boot ${this.#boots}`.padEnd(32));
    const load = { CPU: 0, Load1: 0, MemoryUsedBytes: 0, MemoryTotalBytes: FACTS.memoryBytes };
    return {
      clock: process.clock,
      random: seededRandom(this.#random.fork(`start ${(this.#starts += 1)}`)),
      disk: this.disk.open(process.clock, (work) => process.call(work)),
      network: network.portOf(this, process),
      executors: {
        create: (_context, { networks, artifacts }) =>
          this.tasks.executors({ networks, artifacts, call: (work) => process.call(work) }),
        removeContainers: () => Promise.resolve(),
      },
      hostNetwork: { ...this.tables.portOf(process, newKey), fences: this.fences.portOf(process) },
      machine: {
        facts: () => FACTS,
        load: () => Promise.resolve(load),
        isStopping: () => Promise.resolve(false),
        bootId: () => Promise.resolve(`boot-${this.#boots}`),
      },
      ...(onWebhook && { web: simulatedWeb(process, onWebhook) }),
      load: (code) => time.waitFor(code),
    };
  }

  #loggerOf(process: SimulatedProcess): Logger {
    const withErrors = (_name: string, value: unknown): unknown =>
      value instanceof Error ? messageOf(value) : value;
    const log: Logger["info"] = (message, fields = {}) => {
      if (!process.isOver) {
        this.#deps.time.record(this.name, `${message} ${JSON.stringify(fields, withErrors)}`);
      }
    };
    return { debug: () => undefined, info: log, warn: log, error: log };
  }
}

function duplexOf(readable: PassThrough, writable: PassThrough): Duplex {
  // @ts-expect-error Node documents this form, but its types allow only a pair of web streams.
  return Duplex.from({ readable, writable });
}
