import type { Socket as UdpSocket } from "node:dgram";
import type { AddressInfo, Server, Socket } from "node:net";
import { Backlogs } from "../forward/backlogs.ts";
import { Balancer } from "../forward/balancer.ts";
import { proxyHeader } from "../forward/proxy-header.ts";
import { SocketStream } from "../forward/socket-stream.ts";
import { UdpFlowTable, serveUdp } from "../forward/udp-listener.ts";
import { Capacity } from "../http/capacity.ts";
import { FailureLog } from "../http/failure-log.ts";
import { HttpProxy } from "../http/http-proxy.ts";
import {
  CLOSED_AT_ONCE_MAX,
  CONNECTIONS_MAX,
  FLOWS_MAX,
  FULL_SHARE,
  KEEP_ALIVE_MS,
  MEMORY_CHECK_MS,
} from "../limits.ts";
import { usedBytes } from "../memory.ts";
import { changedIds, Model } from "../model.ts";
import type { RelayChange, RelayCredentials, RelayStats } from "../types.ts";

/** Stands for the peer port where a listener's id is expected. No listener has this id. */
export const PEER_PORT_ID = "";

/** Forwards the traffic of open ports. Each process of the relay has one. */
export class Forwarder {
  readonly model: Model = new Model();
  readonly capacity: Capacity = new Capacity();
  readonly failures: FailureLog = new FailureLog();
  readonly #balancer = new Balancer(this.model, new Backlogs(this.capacity.backlogBytes));
  #clients = 0;
  #peers = 0;
  readonly #flows = new UdpFlowTable(FLOWS_MAX);
  readonly #command: readonly [string, ...string[]];
  /** The port of each open TCP listener, and the ids of those for HTTP. */
  readonly #ports = new Map<string, number>();
  readonly #httpIds = new Set<string>();
  /** Created for the first HTTP client. */
  #http: HttpProxy | undefined;
  #httpClients = 0;
  readonly #counts = { connectionsRefusedTotal: 0, idleClosedTotal: 0 };
  #checkedMs = -Infinity;

  /** `command` starts a process of the relay. */
  constructor(command: readonly [string, ...string[]]) {
    this.#command = command;
  }

  get stats(): RelayStats {
    const connectionsOpen = this.#clients + this.#httpClients + this.#flows.size;
    const counts = { ...this.#balancer.counts, ...this.#counts };
    return { processes: 1, ...counts, connectionsOpen, ...this.#http?.stats };
  }

  get #open(): number {
    return this.#clients + this.#peers + this.#httpClients;
  }

  /** Closes idle connections if the process is near a limit. Call it regularly. */
  shedIdleConnections(): void {
    if (performance.now() - this.#checkedMs < MEMORY_CHECK_MS) return;
    this.#checkedMs = performance.now();
    const { capacity } = this;
    if (this.#open > 0 || capacity.sockets < CONNECTIONS_MAX) {
      capacity.measure(usedBytes(), this.#open);
    }
    const excess = Math.max(
      this.#open - capacity.sockets * FULL_SHARE,
      this.#httpClients - capacity.connections() * FULL_SHARE,
    );
    if (excess < 1) return;
    const closed = this.#http?.closeIdle(Math.min(excess, CLOSED_AT_ONCE_MAX)) ?? 0;
    this.#counts.idleClosedTotal += closed;
    this.failures.isFull ||= closed > 0 || this.#httpClients > capacity.connections() * FULL_SHARE;
  }

  apply(change: RelayChange): void {
    this.#balancer.apply(change);
    this.#http?.apply(change);
    for (const id of changedIds(change.listeners)) {
      if (!this.model.listeners.has(id)) this.#ports.delete(id);
      if (this.model.listeners.get(id)?.serves === undefined) this.#httpIds.delete(id);
      else this.#httpIds.add(id);
    }
  }

  setCredentials(credentials: RelayCredentials): void {
    this.#balancer.tunnels.setCredentials(credentials);
  }

  serveTcp(id: string, server: Server): void {
    // Without free file descriptors, the system drops the new connection.
    server.on("error", () => undefined);
    this.#ports.set(id, (server.address() as AddressInfo).port);
    server.on("connection", (socket) => {
      const scheme = this.model.listeners.get(id)?.serves;
      this.shedIdleConnections();
      if (this.#open >= this.capacity.sockets) {
        this.failures.isFull = true;
        this.#refuse(socket);
      } else if (scheme !== undefined) this.#acceptHttp(socket, scheme);
      else if (id === PEER_PORT_ID) this.#acceptPeer(socket);
      else this.#acceptClient(id, socket);
    });
  }

  serveUdp(id: string, socket: UdpSocket): void {
    serveUdp(socket, {
      listener: () => this.model.listeners.get(id),
      balancer: this.#balancer,
      flows: this.#flows,
    });
  }

  /** Begins a graceful shutdown. Afterwards, only open connections keep the process running. */
  retire(): void {
    this.#balancer.tunnels.retire();
    this.#http?.retire();
  }

  #acceptHttp(socket: Socket, scheme: "http" | "https"): void {
    this.#http ??= new HttpProxy({
      model: this.model,
      balancer: this.#balancer,
      command: this.#command,
      capacity: this.capacity,
      failures: this.failures,
      portOf: (wanted) => {
        const id = [...this.#httpIds].find(
          (each) => this.model.listeners.get(each)?.serves === wanted,
        );
        return id === undefined
          ? undefined
          : (this.#ports.get(id) ?? this.model.listeners.get(id)?.port);
      },
    });
    if (!this.#http.accept(socket, scheme)) {
      this.#refuse(socket);
      return;
    }
    this.#balancer.counts.connectionsTotal++;
    this.#httpClients++;
    socket.on("close", () => this.#httpClients--);
  }

  #refuse(socket: Socket): void {
    this.#counts.connectionsRefusedTotal++;
    reset(socket);
  }

  #acceptPeer(socket: Socket): void {
    this.#peers++;
    socket.on("close", () => this.#peers--);
    this.#balancer.tunnels.accept(socket);
  }

  #acceptClient(id: string, socket: Socket): void {
    const listener = this.model.listeners.get(id);
    const version = listener?.proxyProtocol;
    const header = version && headerOf(version, socket);
    if (listener === undefined || (version !== undefined && header === undefined)) {
      reset(socket);
      return;
    }
    this.#clients++;
    const client = new SocketStream(socket);
    client.socket.setKeepAlive(true, KEEP_ALIVE_MS).on("close", () => this.#clients--);
    void this.#balancer.serve(listener, client, header);
  }
}

/** Builds the PROXY protocol header. `undefined` if the client has already reset the connection. */
function headerOf(version: 1 | 2, socket: Socket): Buffer | undefined {
  const { remoteAddress, remotePort = 0, localAddress, localPort = 0 } = socket;
  if (remoteAddress === undefined || localAddress === undefined) return undefined;
  const client = { host: remoteAddress, port: remotePort };
  return proxyHeader(version, client, { host: localAddress, port: localPort });
}

function reset(socket: Socket): void {
  socket.on("error", () => undefined).resetAndDestroy();
}
