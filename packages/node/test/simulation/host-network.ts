import { nodeId, type NodeId } from "@waggle/raft-core";
import type { TestCluster } from "@waggle/raft/testing";
import { type Address, formatAddress, parseAddress } from "@waggle/transport";

/** As in the transport of real nodes: a connection ends after this time without data, a dial after the other. */
const IDLE_TIMEOUT_MS = 15_000;
const DIAL_TIMEOUT_MS = 3_000;
const PORT = 2377;

/** A stream between two hosts. It has the parts of a transport's connection that nodes use. */
export interface HostConnection {
  readonly remote: Address;
  send(frame: Uint8Array): Promise<void>;
  readonly frames: AsyncIterable<Uint8Array>;
  close(): Promise<void>;
  destroy(): void;
  readonly closed: Promise<unknown>;
}

/** What a running node does with its port. */
export interface PortHandlers {
  readonly onConnection: (protocol: string, connection: HostConnection) => void;
  readonly onDatagram: (from: Address, data: Uint8Array) => void;
}

/** The port of one process on a host. It is dead after the next `close` of that host. */
export interface HostPort {
  dial(to: Address, protocol: string, signal?: AbortSignal): Promise<HostConnection>;
  sendDatagram(to: Address, data: Uint8Array): void;
}

export function addressOfHost(host: number): Address {
  return { host: `10.0.0.${host}`, port: PORT };
}

export function hostAt({ host }: Address): number {
  return Number(host.split(".").at(-1));
}

/** The endpoint of a host in the cluster's network. Raft members have endpoints of their own below 1,000. */
function endpointOf(host: number): NodeId {
  return nodeId(1_000 + host);
}

/** Connects hosts by the simulated network of the Raft members, so that faults meet all protocols. */
export class HostNetwork {
  readonly #cluster: TestCluster;
  readonly #raftIdsOf: (host: number) => readonly number[];
  readonly #handlers = new Map<number, PortHandlers>();
  /** Connections by their receiver and sender. */
  readonly #open = new Map<string, Set<{ destroy(): void }>>();
  readonly #cut = new Set<string>();

  constructor(cluster: TestCluster, raftIdsOf: (host: number) => readonly number[]) {
    this.#cluster = cluster;
    this.#raftIdsOf = raftIdsOf;
  }

  /** Opens the port of a host for a new process. */
  async open(host: number, handlers: PortHandlers): Promise<HostPort> {
    const { network } = this.#cluster;
    const transport = network.transport(endpointOf(host));
    this.#handlers.set(host, handlers);
    await transport.listen?.((connection) => {
      // The protocol names the dialling host, which a real connection knows by its address.
      const [protocol = "", from = ""] = connection.protocol.split(" ");
      const remote = parseAddress(from);
      this.#watch(host, hostAt(remote), connection);
      handlers.onConnection(protocol, toHostConnection(connection, remote));
    });
    const own = formatAddress(addressOfHost(host));
    return {
      dial: async (to, protocol, signal) => {
        const giveUp = new AbortController();
        const abort = (): void => giveUp.abort();
        const cancel = this.#cluster.clock.setTimer(DIAL_TIMEOUT_MS, abort);
        signal?.addEventListener("abort", abort, { once: true });
        try {
          const peer = endpointOf(hostAt(to));
          const options = { signal: giveUp.signal };
          const connection = await transport.dial(peer, `${protocol} ${own}`, options);
          this.#watch(host, hostAt(to), connection);
          return toHostConnection(connection, to);
        } finally {
          cancel();
          signal?.removeEventListener("abort", abort);
        }
      },
      sendDatagram: (to, data) => {
        if (this.#handlers.get(host) !== handlers) return;
        network.datagram(endpointOf(host), endpointOf(hostAt(to)), () =>
          this.#handlers.get(hostAt(to))?.onDatagram(addressOfHost(host), data),
        );
      },
    };
  }

  /** Ends all connections of a host, like the end of its process. */
  close(host: number): void {
    this.#handlers.delete(host);
    this.#cluster.network.reset(endpointOf(host));
  }

  /** Cuts one direction between two hosts until `heal`. */
  cut(from: number, to: number): void {
    this.#forLinks(from, to, (a, b) => this.#cluster.network.cut(a, b));
    this.#cut.add(`${to}<${from}`);
    this.#cluster.clock.setTimer(IDLE_TIMEOUT_MS, () => {
      if (!this.#cut.has(`${to}<${from}`)) return;
      for (const connection of this.#open.get(`${to}<${from}`) ?? []) connection.destroy();
    });
  }

  slow(from: number, to: number, latencyMs: readonly [number, number]): void {
    this.#forLinks(from, to, (a, b) => this.#cluster.network.slow(a, b, latencyMs));
  }

  heal(): void {
    this.#cut.clear();
    this.#cluster.network.heal();
  }

  #forLinks(from: number, to: number, act: (from: NodeId, to: NodeId) => void): void {
    const ends = (host: number) => [endpointOf(host), ...this.#raftIdsOf(host).map(nodeId)];
    for (const a of ends(from)) for (const b of ends(to)) act(a, b);
  }

  #watch(
    at: number,
    from: number,
    connection: { destroy(): void; readonly closed: Promise<unknown> },
  ): void {
    const key = `${at}<${from}`;
    const open = this.#open.get(key) ?? new Set();
    this.#open.set(key, open.add(connection));
    void connection.closed.then(() => open.delete(connection));
  }
}

function toHostConnection(
  connection: Omit<HostConnection, "remote">,
  remote: Address,
): HostConnection {
  return {
    remote,
    frames: connection.frames,
    closed: connection.closed,
    send: (frame) => connection.send(frame),
    close: () => connection.close(),
    destroy: () => connection.destroy(),
  };
}
