import { type ChildProcess, spawn } from "node:child_process";
import type { Server } from "node:net";
import type { HoldCounts, RouteStats } from "../http-types.ts";
import { PROCESS_RESPONSE_TIMEOUT_MS } from "../limits.ts";
import type { RelayStats } from "../types.ts";
import { watchProcess } from "../watchdog.ts";
import type { WorkerReply, WorkerRequest } from "./worker.ts";

/** The primary's handles to the relay's worker processes. */
export class Workers {
  readonly #command: readonly [string, ...string[]];
  readonly #all = new Set<Worker>();

  constructor(command: readonly [string, ...string[]]) {
    this.#command = command;
  }

  get size(): number {
    return this.#all.size;
  }

  /** Resolves when the new process runs. It gets no requests before `add`. */
  async start(): Promise<Worker> {
    const worker = new Worker(this.#command, () => this.#all.delete(worker));
    const timer = setTimeout(() => worker.child.kill("SIGKILL"), PROCESS_RESPONSE_TIMEOUT_MS);
    await worker.call({ role: "worker", command: this.#command });
    clearTimeout(timer);
    worker.watch();
    return worker;
  }

  add(worker: Worker): void {
    if (worker.isRunning) this.#all.add(worker);
  }

  /** Sends the request to all workers. One that has ended replies with an empty object. */
  broadcast(request: WorkerRequest, server?: Server): Promise<WorkerReply[]> {
    return Promise.all(Array.from(this.#all, (worker) => worker.call(request, server)));
  }

  /** Adds the counters of all workers to `own`. */
  async stats(own: RelayStats): Promise<RelayStats> {
    const replies = await this.broadcast({ type: "stats" });
    return sumStats([own, ...replies.flatMap(({ stats }) => stats ?? [])]);
  }

  /** The workers serve their open connections, and then end. */
  retire(): void {
    for (const { child } of this.#all) if (child.connected) child.disconnect();
  }

  kill(): void {
    for (const { child } of this.#all) child.kill("SIGKILL");
  }
}

class Worker {
  readonly child: ChildProcess;
  isRunning = true;
  readonly #waiting: ((reply: WorkerReply) => void)[] = [];

  constructor([program, ...args]: readonly [string, ...string[]], onEnd: () => void) {
    this.child = spawn(program, args, { stdio: ["ignore", "inherit", "inherit", "ipc"] });
    const end = (): void => {
      this.isRunning = false;
      this.child.kill("SIGKILL");
      onEnd();
      for (const resolve of this.#waiting.splice(0)) resolve({});
    };
    this.child.on("message", (reply: WorkerReply) => this.#waiting.shift()?.(reply));
    this.child.on("exit", end).on("error", end);
  }

  /** Kills the worker if it freezes: its connections would hang, and changes would wait for it. */
  watch(): void {
    if (!this.child.connected) return;
    const stop = watchProcess({
      ping: () => this.call({ type: "ping" }),
      onFrozen: () => {
        const notice = `process ${this.child.pid ?? 0} is frozen; it is killed`;
        process.stderr.write(`${new Date().toISOString()} ${notice}\n`);
        this.child.kill("SIGKILL");
      },
    });
    this.child.once("disconnect", stop);
  }

  async call(request: object, server?: Server): Promise<WorkerReply> {
    if (!this.isRunning || !this.child.connected) return {};
    return new Promise((resolve) => {
      this.#waiting.push(resolve);
      this.child.send(request, server);
    });
  }
}

/** Adds up the numbers of several processes. */
function sumStats(all: readonly RelayStats[]): RelayStats {
  const sum = (key: Exclude<keyof RelayStats, "routes">): number =>
    all.reduce((total, stats) => total + (stats[key] ?? 0), 0);
  const routes = new Map<string, RouteStats>();
  for (const route of all.flatMap((stats) => stats.routes ?? [])) {
    const before = routes.get(route.id);
    routes.set(route.id, before === undefined ? route : addRoute(before, route));
  }
  return {
    processes: sum("processes"),
    connectionsTotal: sum("connectionsTotal"),
    connectionsFailedTotal: sum("connectionsFailedTotal"),
    connectionsRefusedTotal: sum("connectionsRefusedTotal"),
    idleClosedTotal: sum("idleClosedTotal"),
    connectionsOpen: sum("connectionsOpen"),
    targetFailuresTotal: sum("targetFailuresTotal"),
    healthChecksTotal: sum("healthChecksTotal"),
    ...(routes.size > 0 && { routes: [...routes.values()] }),
  };
}

function addRoute(a: RouteStats, b: RouteStats): RouteStats {
  const holds = (end: keyof HoldCounts): number =>
    (a.holdCounts?.[end] ?? 0) + (b.holdCounts?.[end] ?? 0);
  return {
    id: a.id,
    statusCounts: a.statusCounts.map((count, at) => count + (b.statusCounts[at] ?? 0)),
    latencyCounts: a.latencyCounts.map((count, at) => count + (b.latencyCounts[at] ?? 0)),
    latencySumMs: a.latencySumMs + b.latencySumMs,
    open: a.open + b.open,
    held: (a.held ?? 0) + (b.held ?? 0),
    holdCounts: {
      released: holds("released"),
      expired: holds("expired"),
      abandoned: holds("abandoned"),
      refused: holds("refused"),
    },
  };
}
