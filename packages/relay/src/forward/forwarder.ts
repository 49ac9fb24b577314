import type { Socket as UdpSocket } from "node:dgram";
import type { Server, Socket } from "node:net";
import { CONNECTIONS_MAX, FLOWS_MAX, KEEP_ALIVE_MS } from "../limits.ts";
import { Model } from "../model.ts";
import type { RelayChange, RelayCredentials, RelayStats } from "../types.ts";
import { Balancer } from "./balancer.ts";
import { proxyHeader } from "./proxy-header.ts";
import { SocketStream } from "./socket-stream.ts";
import { Flows, serveUdp } from "./udp-listener.ts";

/** Stands for the peer port where a listener's id is expected. No listener has this id. */
export const PEER_PORT_ID = "";

/** Forwards the traffic of open ports. Each process of the relay has one. */
export class Forwarder {
  readonly model: Model = new Model();
  readonly #balancer = new Balancer(this.model);
  #clients = 0;
  #peers = 0;
  readonly #flows = new Flows(FLOWS_MAX);

  get stats(): RelayStats {
    const connectionsOpen = this.#clients + this.#flows.size;
    return { processes: 1, ...this.#balancer.counts, connectionsOpen };
  }

  apply(change: RelayChange): void {
    this.#balancer.apply(change);
  }

  setCredentials(credentials: RelayCredentials): void {
    this.#balancer.tunnels.setCredentials(credentials);
  }

  serveTcp(id: string, server: Server): void {
    // Without free file descriptors, the system drops the new connection.
    server.on("error", () => undefined);
    server.on("connection", (socket) => {
      if (this.#clients + this.#peers >= CONNECTIONS_MAX) reset(socket);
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

  /** Afterwards, only open connections keep the process running. */
  retire(): void {
    this.#balancer.tunnels.retire();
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

/** `undefined` if the client has reset the connection already. */
function headerOf(version: 1 | 2, socket: Socket): Buffer | undefined {
  const { remoteAddress, remotePort = 0, localAddress, localPort = 0 } = socket;
  if (remoteAddress === undefined || localAddress === undefined) return undefined;
  const client = { host: remoteAddress, port: remotePort };
  return proxyHeader(version, client, { host: localAddress, port: localPort });
}

function reset(socket: Socket): void {
  socket.on("error", () => undefined).resetAndDestroy();
}
