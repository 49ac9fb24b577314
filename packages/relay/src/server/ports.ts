import type { Socket } from "node:dgram";
import { type AddressInfo, isIPv6, Server } from "node:net";
import { networkInterfaces } from "node:os";
import type { ListenerReport, PortsReport } from "../control/messages.ts";
import { SINGLE_ADDRESSES_MAX } from "../limits.ts";
import type { Address, Listener, RelayProblem } from "../types.ts";
import { bindTcp, bindUdp, problemOf } from "./bind.ts";
import { type Forwarder, PEER_PORT_ID } from "./forwarder.ts";
import type { WorkerRequest } from "./worker.ts";
import type { Workers } from "./workers.ts";

interface OpenPort {
  readonly listener: Listener;
  /**
   * The sockets by bound address: either the listener's address, or individual addresses instead of
   * a wildcard address.
   */
  readonly sockets: Map<string, Server | Socket>;
  readonly port: number;
}

/**
 * Opens and closes the ports of the relay. The workers share those for TCP. Calls must not overlap.
 */
export class ListenerPorts {
  readonly #forwarder: Forwarder;
  readonly #workers: Workers;
  readonly #open = new Map<string, OpenPort>();
  readonly #problems = new Map<string, RelayProblem>();
  /**
   * IDs of the listeners that are bound to individual addresses instead of their wildcard address.
   */
  readonly #boundPerAddress = new Set<string>();
  /** Ports that a former relay had chosen. */
  readonly #preferred = new Map<string, number | undefined>();

  constructor(forwarder: Forwarder, workers: Workers) {
    this.#forwarder = forwarder;
    this.#workers = workers;
  }

  get peerPort(): number | undefined {
    return this.#open.get(PEER_PORT_ID)?.port;
  }

  /** Ids of the listeners whose ports could not be opened, or only at single addresses. */
  get failedIds(): string[] {
    return [...new Set([...this.#problems.keys(), ...this.#boundPerAddress])];
  }

  get report(): PortsReport {
    const ids = [...this.#forwarder.model.listeners.keys()];
    return { peerPort: this.peerPort, listeners: ids.map((id) => this.#reportOf(id)) };
  }

  /** What a new worker needs to serve the open TCP ports. */
  *servers(): Iterable<[WorkerRequest, Server]> {
    for (const [id, { sockets }] of this.#open) {
      for (const [host, socket] of sockets) {
        if (socket instanceof Server) yield [{ type: "listen", id, host }, socket];
      }
    }
  }

  prefer({ peerPort, listeners }: PortsReport): void {
    this.#preferred.set(PEER_PORT_ID, peerPort);
    for (const { id, port } of listeners) this.#preferred.set(id, port);
  }

  /** Opens the port for peers. Falls back to a free port if the configured one is in use. */
  async openPeerPort(address: Address): Promise<void> {
    if (this.peerPort !== undefined) return;
    const listener = { ...address, id: PEER_PORT_ID, protocol: "tcp", pool: "" } as const;
    await this.#bind(listener, [this.#preferred.get(PEER_PORT_ID), address.port, 0]);
    this.#problems.delete(PEER_PORT_ID);
  }

  /** Makes the ports of these listeners match the model. Resolves with what has changed. */
  async update(ids: readonly string[]): Promise<ListenerReport[]> {
    const { listeners } = this.#forwarder.model;
    const before = ids.map((id) => JSON.stringify(this.#reportOf(id)));
    // A new listener may need the port of a removed one.
    await Promise.all(
      ids.map(async (id) => {
        this.#problems.delete(id);
        if (!isSamePort(this.#open.get(id)?.listener, listeners.get(id))) await this.#close(id);
      }),
    );
    let addresses: readonly string[] | undefined;
    for (const id of ids) {
      const listener = listeners.get(id);
      if (listener === undefined) continue;
      const preferred = listener.port === 0 ? this.#preferred.get(id) : undefined;
      if (!this.#open.has(id)) await this.#bind(listener, [preferred, listener.port]);
      if (this.#boundPerAddress.has(id) || this.#problems.get(id)?.code === "EADDRINUSE") {
        await this.#bindEach(listener, (addresses ??= ownAddresses()));
      }
    }
    return ids
      .map((id) => this.#reportOf(id))
      .filter((report, at) => JSON.stringify(report) !== before[at]);
  }

  async closeAll(): Promise<void> {
    await Promise.all(Array.from(this.#open.keys(), (id) => this.#close(id)));
  }

  #reportOf(id: string): ListenerReport {
    return { id, port: this.#open.get(id)?.port, problem: this.#problems.get(id) };
  }

  /** Opens the first of these ports that is free. */
  async #bind(listener: Listener, ports: readonly (number | undefined)[]): Promise<void> {
    const { id, host } = listener;
    this.#preferred.delete(id);
    for (const port of ports) {
      if (port === undefined) continue;
      try {
        await this.#addSocket(listener, { host, port });
        this.#problems.delete(id);
        return;
      } catch (error) {
        this.#problems.set(id, problemOf(listener, error));
      }
    }
  }

  /**
   * Binds a port on each free address individually, because another program uses it on some
   * addresses. The relay does not return to the wildcard address when that program exits, so that
   * the program can restart.
   */
  async #bindEach(listener: Listener, addresses: readonly string[]): Promise<void> {
    const { id, port, ipv6Only = false } = listener;
    const hosts = singleAddressesOf(listener, addresses);
    for (const host of this.#open.get(id)?.sockets.keys() ?? []) {
      if (!hosts.includes(host)) await this.#removeSocket(id, host);
    }
    let problem: RelayProblem | undefined;
    for (const host of hosts) {
      const sockets = this.#open.get(id)?.sockets;
      // If another program has the port on all IPv4 addresses, binding IPv6 would steal its clients
      // that try IPv6 first.
      if (sockets?.has(host) === true || (sockets === undefined && isIPv6(host) && !ipv6Only)) {
        continue;
      }
      await this.#addSocket(listener, { host, port }).catch((error: unknown) => {
        if (!isLoopback(host)) problem ??= problemOf({ ...listener, host }, error);
      });
    }
    if (!this.#open.has(id)) return;
    this.#boundPerAddress.add(id);
    if (problem === undefined) this.#problems.delete(id);
    else this.#problems.set(id, problem);
  }

  async #addSocket(listener: Listener, address: Address): Promise<void> {
    const { id, protocol } = listener;
    const socket = await (protocol === "tcp" ? bindTcp : bindUdp)({ ...listener, ...address });
    const sockets = this.#open.get(id)?.sockets ?? new Map<string, Server | Socket>();
    sockets.set(address.host, socket);
    this.#open.set(id, { listener, sockets, port: (socket.address() as AddressInfo).port });
    if (socket instanceof Server) {
      this.#forwarder.serveTcp(id, socket);
      await this.#workers.broadcast({ type: "listen", id, host: address.host }, socket);
    } else this.#forwarder.serveUdp(id, socket);
  }

  async #removeSocket(id: string, host: string): Promise<void> {
    const sockets = this.#open.get(id)?.sockets;
    const socket = sockets?.get(host);
    sockets?.delete(host);
    socket?.close();
    if (socket instanceof Server) await this.#workers.broadcast({ type: "close", id, host });
  }

  async #close(id: string): Promise<void> {
    const hosts = [...(this.#open.get(id)?.sockets.keys() ?? [])];
    const removed = hosts.map((host) => this.#removeSocket(id, host));
    this.#open.delete(id);
    this.#boundPerAddress.delete(id);
    await Promise.all(removed);
  }
}

function isSamePort(a: Listener | undefined, b: Listener | undefined): boolean {
  return (["protocol", "host", "ipv6Only", "port"] as const).every((key) => a?.[key] === b?.[key]);
}

/**
 * The addresses of this machine, without link-local ones. Empty except on Linux: other systems let
 * a socket on one address take the traffic of a program that listens on all.
 */
function ownAddresses(): readonly string[] {
  if (process.platform !== "linux") return [];
  const all = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses);
  const usable = all.filter(({ scopeid = 0 }) => scopeid === 0).map(({ address }) => address);
  return [...new Set(usable)].slice(0, SINGLE_ADDRESSES_MAX);
}

/**
 * The addresses that a listener on `0.0.0.0` or `::` stands for, those of IPv4 first. Empty for
 * other listeners.
 */
function singleAddressesOf(
  { host, ipv6Only = false }: Listener,
  addresses: readonly string[],
): readonly string[] {
  const hasIpv4 = host === "0.0.0.0" || (host === "::" && !ipv6Only);
  return [
    ...(hasIpv4 ? addresses.filter((address) => !isIPv6(address)) : []),
    ...(host === "::" ? addresses.filter((address) => isIPv6(address)) : []),
  ];
}

function isLoopback(address: string): boolean {
  return address.startsWith("127.") || address === "::1";
}
