import { existsSync, rmSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import { readJson, sendJson } from "../control/json-lines.ts";
import {
  fingerprintOf,
  type ListenerReport,
  type RelayMessage,
  type Ping,
  type Reply,
  type Request,
  SOCKET_NAME,
} from "../control/messages.ts";
import { writeRelayPid } from "../control/relay-pid.ts";
import { BUSY_ROUNDS, BUSY_SHARE, DRAIN_MS, RETRY_MS } from "../limits.ts";
import { changedIds, Model } from "../model.ts";
import type { RelaySettings } from "../options.ts";
import { tuneProcess } from "../tuning.ts";
import type { RelayChange, RelayCredentials } from "../types.ts";
import { Forwarder } from "./forwarder.ts";
import { createLoadMeter } from "./load-meter.ts";
import { ListenerPorts } from "./ports.ts";
import { Workers } from "./workers.ts";

/**
 * Runs the primary process of a relay. It talks to the controller, opens the ports, starts workers,
 * and forwards traffic.
 */
export function runPrimary(settings: RelaySettings): void {
  tuneProcess(settings);
  new Primary(settings).start();
}

class Primary {
  readonly #settings: RelaySettings;
  readonly #forwarder: Forwarder;
  readonly #workers: Workers;
  readonly #ports: ListenerPorts;
  readonly #server = createServer({ allowHalfOpen: true }, (socket) => this.#serve(socket));
  readonly #controllers = new Set<Socket>();
  readonly #measureLoad = createLoadMeter();
  #credentials: RelayCredentials | undefined;
  #queue: Promise<void> = Promise.resolve();
  #isRetired = false;
  #busyRounds = 0;

  constructor(settings: RelaySettings) {
    this.#settings = settings;
    this.#forwarder = new Forwarder(settings.command);
    this.#workers = new Workers(settings.command);
    this.#ports = new ListenerPorts(this.#forwarder, this.#workers);
  }

  start(): void {
    // The path is relative, because the whole one may be too long for a socket.
    rmSync(SOCKET_NAME, { force: true });
    this.#server.listen(SOCKET_NAME, () => {
      writeRelayPid(".");
      process.send?.("started", undefined, {}, () => undefined);
      void this.#maintain();
    });
    process.on("SIGTERM", () => this.#exit());
  }

  /** Runs changes one after the other. A failure is a bug, and ends the process. */
  #enqueue(work: () => Promise<void>): Promise<void> {
    this.#queue = this.#queue.then(work);
    return this.#queue;
  }

  #serve(socket: Socket): void {
    let hasResigned = false;
    this.#controllers.add(socket);
    readJson(socket, (message) => {
      const request = message as Request | Ping;
      if (request.type === "ping") {
        sendJson(socket, { type: "pong", report: this.#forwarder.failures.take() });
        return;
      }
      hasResigned ||= request.type === "resign";
      void this.#enqueue(async () => {
        sendJson(socket, { type: "reply", ...(await this.#handleRequest(request)) });
      });
    });
    const finish = (): void => {
      if (!this.#controllers.delete(socket)) return;
      void this.#enqueue(async () => {
        if (hasResigned) await this.#retire();
        else if (this.#settings.endsWithController) this.#exit();
        socket.end();
      });
    };
    socket.on("end", finish).on("close", finish);
  }

  async #handleRequest(request: Request): Promise<Omit<Reply, "type">> {
    switch (request.type) {
      case "hello":
        return { fingerprint: fingerprintOf(this.#settings), ports: this.#ports.report };
      case "stats":
        return { stats: await this.#workers.stats(this.#forwarder.stats) };
      case "apply":
        await this.#apply(request.change);
        return {};
      case "replace":
        await this.#apply(this.#forwarder.model.changeTo(request.state));
        return {};
      case "credentials":
        await this.#setCredentials(request.credentials);
        return {};
      case "prefer":
        this.#ports.prefer(request.ports);
        return {};
      case "resign":
        this.#server.close();
        return {};
      case "stop":
        this.#server.close();
        await this.#ports.closeAll();
        return this.#exit();
    }
  }

  async #apply(change: RelayChange): Promise<void> {
    this.#forwarder.apply(change);
    await this.#workers.broadcast({ type: "apply", change });
    await this.#updatePorts([...changedIds(change.listeners)]);
  }

  async #setCredentials(credentials: RelayCredentials): Promise<void> {
    this.#credentials = credentials;
    this.#forwarder.setCredentials(credentials);
    await this.#workers.broadcast({ type: "credentials", credentials });
    await this.#updatePorts([]);
  }

  async #updatePorts(ids: readonly string[]): Promise<void> {
    const { peerAddress } = this.#settings;
    const before = this.#ports.peerPort;
    const listeners: ListenerReport[] = await this.#ports.update(ids);
    if (peerAddress !== undefined && this.#credentials !== undefined) {
      await this.#ports.openPeerPort(peerAddress);
    }
    const { peerPort } = this.#ports;
    if (listeners.length === 0 && peerPort === before) return;
    const notice: RelayMessage = { type: "ports", ports: { peerPort, listeners } };
    for (const socket of this.#controllers) sendJson(socket, notice);
  }

  async #maintain(): Promise<void> {
    const { directory } = this.#settings;
    if (!existsSync(this.#server.listening ? join(directory, SOCKET_NAME) : directory)) {
      this.#exit();
    }
    await this.#enqueue(async () => {
      if (!this.#isRetired) await this.#updatePorts(this.#ports.failedIds);
    });
    // Not awaited: a frozen worker must not delay the remaining maintenance.
    void this.#gatherReports();
    if (await this.#needsWorker()) await this.#addWorker();
    const isIncomplete = this.#workers.size + 1 < this.#settings.processesMin;
    setTimeout(() => void this.#maintain(), isIncomplete ? RETRY_MS / 10 : RETRY_MS).unref();
  }

  async #gatherReports(): Promise<void> {
    const { capacity, failures } = this.#forwarder;
    const processes = (capacity.processes = this.#workers.size + 1);
    this.#forwarder.shedIdleConnections();
    for (const { report } of await this.#workers.broadcast({ type: "report", processes })) {
      if (report !== undefined) failures.merge(report);
    }
  }

  async #needsWorker(): Promise<boolean> {
    const { processesMin, processesMax } = this.#settings;
    const processes = this.#workers.size + 1;
    if (this.#isRetired || processes >= processesMax) return false;
    const loads = (await this.#workers.broadcast({ type: "load" })).map(({ load = 0 }) => load);
    const isBusy = Math.min(this.#measureLoad(), ...loads) >= BUSY_SHARE;
    this.#busyRounds = isBusy ? this.#busyRounds + 1 : 0;
    return this.#busyRounds >= BUSY_ROUNDS || processes < processesMin;
  }

  async #addWorker(): Promise<void> {
    this.#busyRounds = 0;
    const worker = await this.#workers.start();
    await this.#enqueue(async () => {
      const change = new Model().changeTo(this.#forwarder.model.state);
      const credentials = this.#credentials;
      await worker.call({ type: "apply", change });
      if (credentials !== undefined) await worker.call({ type: "credentials", credentials });
      for (const [request, server] of this.#ports.servers()) await worker.call(request, server);
      this.#workers.add(worker);
      if (this.#isRetired) this.#workers.retire();
    });
  }

  /** Leaves the ports to a successor. The process ends with its last connection. */
  async #retire(): Promise<void> {
    this.#isRetired = true;
    await this.#ports.closeAll();
    this.#forwarder.retire();
    this.#workers.retire();
    setTimeout(() => this.#exit(), DRAIN_MS).unref();
  }

  #exit(): never {
    this.#workers.kill();
    process.exit(0);
  }
}
