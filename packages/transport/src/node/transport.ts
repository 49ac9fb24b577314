import type { Address } from "../address.ts";
import { onAbort } from "../internal/on-abort.ts";
import { checkAddress } from "../parse-address.ts";
import { TransportError } from "../errors.ts";
import { type BoundPort, listenAndBind, type ListenAndBindOptions } from "../listen-and-bind.ts";
import { checkProtocolName } from "../protocol-name.ts";
import type {
  BindOptions,
  DatagramSocket,
  DialOptions,
  LayerOptions,
  Listener,
  Transport,
} from "../transport.ts";
import type { NodeConnection } from "./connection.ts";
import { bindNode } from "./datagram.ts";
import { dialNode } from "./dial.ts";
import { listenNode } from "./listener.ts";
import { requireLoopback } from "./loopback.ts";
import { type NodeSettings, resolveNodeOptions, type TcpTransportOptions } from "./options.ts";
import { type ListenOptionsOf, plainSocketLayer, type SocketLayer } from "./socket-layer.ts";

/** Counters of a transport since its creation, and current sizes. */
export interface NodeTransportStats {
  /** Number of open connections. */
  readonly connections: number;
  /** Number of incoming connections without a complete handshake. */
  readonly pendingHandshakes: number;
  /** Incoming connections that were closed because of a limit. */
  readonly connectionsRefused: number;
  /** Incoming connections that did not complete the handshake. */
  readonly handshakesFailed: number;
  /**
   * Datagrams that were dropped: too large, send queue full, refused by the system, or the receiver
   * threw an error.
   */
  readonly datagramsDropped: number;
}

/** A transport over TCP and UDP. */
export interface NodeTransport extends Transport {
  /** Listens on TCP and binds UDP on the same port. See `listenAndBind` of `@waggle/transport`. */
  listenAndBind(options: ListenAndBindOptions): Promise<BoundPort>;
  stats(): NodeTransportStats;
}

/**
 * Creates a transport with TCP streams and UDP datagrams. It opens no socket before `dial`,
 * `listen` or `bind` is called. These refuse addresses beyond loopback, unless a sealed transport
 * wraps it or `plaintext` is set.
 * @throws TransportError `invalid-argument`.
 */
export function createTcpTransport(options: TcpTransportOptions = {}): NodeTransport {
  return new TcpUdpTransport(resolveNodeOptions(options), plainSocketLayer, {
    isLoopbackOnly: options.plaintext !== true,
  });
}

/** TCP and UDP, with a layer between TCP and frames. */
export class TcpUdpTransport<C extends NodeConnection> implements NodeTransport {
  readonly settings: NodeSettings;
  readonly counters = {
    connectionsRefused: 0,
    handshakesFailed: 0,
    pendingHandshakes: 0,
    datagramsDropped: 0,
  };
  readonly #connections = new Set<C>();
  readonly #listeners = new Set<Listener | DatagramSocket>();
  readonly #shutdown = new AbortController();
  readonly #layer: SocketLayer<C>;
  readonly #isLoopbackOnly: boolean;

  constructor(
    settings: NodeSettings,
    layer: SocketLayer<C>,
    { isLoopbackOnly = false }: { readonly isLoopbackOnly?: boolean } = {},
  ) {
    this.settings = settings;
    this.#layer = layer;
    this.#isLoopbackOnly = isLoopbackOnly;
  }

  async dial(to: Address, options: DialOptions): Promise<C> {
    checkAddress(to, 1);
    checkProtocolName(options.protocol);
    this.#checkOpen();
    this.#checkReach(to, options);
    const controller = new AbortController();
    const releases = [this.#shutdown.signal, options.signal].map((signal) =>
      onAbort(signal, () => controller.abort(signal?.reason)),
    );
    try {
      const connection = await dialNode(to, this.#layer.dialer(options), this.settings, {
        ...options,
        signal: controller.signal,
      });
      this.adopt(connection);
      return connection;
    } finally {
      for (const release of releases) release();
    }
  }

  async listen(options: ListenOptionsOf<C>): Promise<Listener> {
    checkAddress(options.address, 0);
    this.#checkOpen();
    this.#checkReach(options.address, options);
    return this.#keep(await listenNode(this, this.#layer.listener(options), options));
  }

  async bind(options: BindOptions): Promise<DatagramSocket> {
    checkAddress(options.address, 0);
    this.#checkOpen();
    this.#checkReach(options.address, options);
    return this.#keep(await bindNode(this, options));
  }

  listenAndBind(options: ListenAndBindOptions): Promise<BoundPort> {
    return listenAndBind(this, options);
  }

  async close(): Promise<void> {
    this.#shutdown.abort(new TransportError("closed", "the transport is closed"));
    const all = [...this.#listeners, ...this.#connections];
    this.#listeners.clear();
    await Promise.all(all.map((each) => each.close()));
  }

  stats(): NodeTransportStats {
    return { ...this.counters, connections: this.#connections.size };
  }

  adopt(connection: C): void {
    this.#connections.add(connection);
    void connection.closed.then(() => this.#connections.delete(connection));
    if (this.#shutdown.signal.aborted) {
      connection.destroy(new TransportError("closed", "the transport is closed"));
    }
  }

  forget(opened: Listener | DatagramSocket): void {
    this.#listeners.delete(opened);
  }

  async #keep<T extends Listener | DatagramSocket>(opened: T): Promise<T> {
    if (this.#shutdown.signal.aborted) {
      await opened.close();
      this.#checkOpen();
    }
    this.#listeners.add(opened);
    return opened;
  }

  #checkReach(address: Address, { isSecured }: LayerOptions): void {
    if (this.#isLoopbackOnly && isSecured !== true) requireLoopback(address);
  }

  #checkOpen(): void {
    if (this.#shutdown.signal.aborted) {
      throw new TransportError("closed", "the transport is closed");
    }
  }
}
