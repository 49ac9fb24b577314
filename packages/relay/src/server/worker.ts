import type { Server } from "node:net";
import type { FailureReport } from "../http/failure-log.ts";
import { DRAIN_MS } from "../limits.ts";
import type { RelayChange, RelayCredentials, RelayStats } from "../types.ts";
import { takeShared } from "./bind.ts";
import { Forwarder } from "./forwarder.ts";
import { createLoadMeter } from "./load-meter.ts";

/** From the primary to a worker. Each gets one {@link WorkerReply}, in the same order. */
export type WorkerRequest =
  | { readonly type: "apply"; readonly change: RelayChange }
  | { readonly type: "credentials"; readonly credentials: RelayCredentials }
  /** Sent together with the server handle. */
  | { readonly type: "listen"; readonly id: string; readonly host: string }
  | { readonly type: "close"; readonly id: string; readonly host: string }
  | { readonly type: "ping" }
  | { readonly type: "load" }
  /** Reports the number of processes, and fetches the failed requests. */
  | { readonly type: "report"; readonly processes: number }
  | { readonly type: "stats" };

export interface WorkerReply {
  /** The share of the time since the last `load` in which the worker was busy. */
  readonly load?: number;
  readonly stats?: RelayStats;
  readonly report?: FailureReport;
}

/**
 * Runs a worker process of the relay. It accepts TCP connections on the same sockets as the
 * primary.
 */
export function runWorker(command: readonly [string, ...string[]]): void {
  const forwarder = new Forwarder(command);
  const servers = new Map<string, Server>();
  const measureLoad = createLoadMeter();

  const handleRequest = (request: WorkerRequest, server: Server | undefined): WorkerReply => {
    if (request.type === "ping") return {};
    if (request.type === "load") return { load: measureLoad() };
    if (request.type === "stats") return { stats: forwarder.stats };
    if (request.type === "report") {
      forwarder.capacity.processes = request.processes;
      forwarder.shedIdleConnections();
      return { report: forwarder.failures.take() };
    }
    if (request.type === "apply") forwarder.apply(request.change);
    else if (request.type === "credentials") forwarder.setCredentials(request.credentials);
    else if (request.type === "close") {
      servers.get(`${request.id} ${request.host}`)?.close();
      servers.delete(`${request.id} ${request.host}`);
    } else if (server !== undefined) {
      const shared = takeShared(server);
      servers.set(`${request.id} ${request.host}`, shared);
      forwarder.serveTcp(request.id, shared);
    }
    return {};
  };
  const reply = (message: WorkerReply): void => {
    // With a callback, a closed channel is no error of the process.
    process.send?.(message, undefined, {}, () => undefined);
  };

  process.on("message", (request: WorkerRequest, server) => {
    reply(handleRequest(request, server as Server | undefined));
  });
  // Without the primary, the worker serves its open connections and then ends.
  process.on("disconnect", () => {
    for (const server of servers.values()) server.close();
    forwarder.retire();
    setTimeout(() => process.exit(), DRAIN_MS).unref();
  });
  reply({});
}
