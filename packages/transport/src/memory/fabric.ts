import type { Address } from "../address.ts";
import type { TransportLimits } from "../options.ts";
import type { Connection, Datagram } from "../transport.ts";

/** One side of a connection, as the network sees it. */
export interface ConnectionEnd extends Connection {
  readonly local: Address;
  breakOff(message: string): void;
  resume(): void;
}

/** Shared state of a memory network: listeners, links and clock. */
export interface Fabric {
  readonly limits: TransportLimits;
  /** The listeners, as seen by dialers. */
  readonly listeners: PortTable<(connection: ConnectionEnd) => void>;
  /** The datagram sockets, as seen by senders. */
  readonly sockets: PortTable<(datagram: Datagram) => void>;
  readonly connections: Set<ConnectionEnd>;
  readonly counters: { datagramsDropped: number };
  /** Whether data can travel between the two hosts now. */
  isUp(from: string, to: string): boolean;
  /** Calls `run` after the one-way latency between the two hosts. */
  afterLatency(from: string, to: string, run: () => void): void;
  /** Decides whether the next datagram is lost. */
  losesDatagram(): boolean;
}

/** First port for requests of port 0. */
const PORT_FIRST = 40_000;

/** The used ports of all hosts. */
export class PortTable<T> {
  readonly #byAddress = new Map<string, T>();
  readonly #nextPort = new Map<string, number>();

  /** Reserves a port, or the next free one for port 0. Returns undefined if there is none. */
  take(address: Address, entry: T): Address | undefined {
    const port = address.port === 0 ? this.#freePort(address.host) : address.port;
    if (port === undefined || this.get({ host: address.host, port }) !== undefined) {
      return undefined;
    }
    this.#byAddress.set(`${address.host} ${port}`, entry);
    return { host: address.host, port };
  }

  get(address: Address): T | undefined {
    return this.#byAddress.get(`${address.host} ${address.port}`);
  }

  release(address: Address): void {
    this.#byAddress.delete(`${address.host} ${address.port}`);
  }

  #freePort(host: string): number | undefined {
    const start = this.#nextPort.get(host) ?? PORT_FIRST;
    for (let offset = 0; offset <= 65_535 - PORT_FIRST; offset++) {
      const port = PORT_FIRST + ((start - PORT_FIRST + offset) % (65_536 - PORT_FIRST));
      if (this.get({ host, port }) !== undefined) continue;
      this.#nextPort.set(host, port + 1 > 65_535 ? PORT_FIRST : port + 1);
      return port;
    }
    return undefined;
  }
}
