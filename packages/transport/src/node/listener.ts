import type { Socket } from "node:net";
import type { Address } from "../address.ts";
import { isTransportError, TransportError } from "../errors.ts";
import { FairQueue } from "../internal/fair-queue.ts";
import { deliverConnection } from "../internal/callbacks.ts";
import { requireType } from "../internal/argument-checks.ts";
import type { Listener } from "../transport.ts";
import type { NodeConnection } from "./connection.ts";
import { FramedSocket } from "./framed-socket.ts";
import { acceptHandshake } from "./handshake.ts";
import { unmapHost } from "./mapped-address.ts";
import type { NodeSettings } from "./options.ts";
import { openTcpPort, type SocketReceiver, type TcpPort } from "./tcp-port.ts";
import type { ListenOptionsOf, ListenLayer } from "./socket-layer.ts";

/** Counters of a transport's listeners. */
export interface ListenerCounters {
  connectionsRefused: number;
  handshakesFailed: number;
  pendingHandshakes: number;
}

/**
 * What a listener needs from its transport: settings, counters, and a place for new connections.
 */
export interface ListenerHost<C extends NodeConnection> {
  readonly settings: NodeSettings;
  readonly counters: ListenerCounters;
  adopt(connection: C): void;
  /** Called when a listener closes. */
  forget(listener: Listener): void;
}

/** Listens on TCP. Resolves with the actual port. */
export async function listenNode<C extends NodeConnection>(
  host: ListenerHost<C>,
  layer: ListenLayer<C>,
  options: ListenOptionsOf<C>,
): Promise<Listener> {
  requireType(options.onConnection, "onConnection", "function");
  const listener = new NodeListener(host, layer, options);
  await listener.start();
  return listener;
}

class NodeListener<C extends NodeConnection> implements Listener, SocketReceiver {
  /** Has the actual port after `start`. */
  address: Address;

  readonly #host: ListenerHost<C>;
  readonly #layer: ListenLayer<C>;
  readonly #onConnection: (connection: C) => void;
  readonly #frameBytesMax: number;
  readonly #pending = new FairQueue<Socket>();
  #open = 0;
  #port: TcpPort | undefined;
  #closing: Promise<void> | undefined;

  constructor(host: ListenerHost<C>, layer: ListenLayer<C>, options: ListenOptionsOf<C>) {
    this.#host = host;
    this.#layer = layer;
    this.#onConnection = options.onConnection;
    const { frameBytesMax } = host.settings.limits;
    this.#frameBytesMax = Math.min(options.frameBytesMax ?? frameBytesMax, frameBytesMax);
    this.address = options.address;
  }

  async start(): Promise<void> {
    const { sharedPorts } = this.#host.settings;
    this.#port = await (sharedPorts === undefined
      ? openTcpPort(this.address, this)
      : sharedPorts.open(this.#layer.kind, this.address, this));
    this.address = this.#port.address;
  }

  /** Stops listening and drops incomplete handshakes. Established connections stay open. */
  close(): Promise<void> {
    this.#host.forget(this);
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    this.#port?.close();
    for (const socket of this.#pending) socket.destroy();
    await new Promise((resolve) => setImmediate(resolve));
  }

  onAcceptError(): void {
    this.#host.counters.connectionsRefused += 1;
  }

  onSocket(socket: Socket): void {
    const { settings, counters } = this.#host;
    socket.on("error", () => undefined);
    const source = socket.remoteAddress ?? "";
    if (this.#pending.size >= settings.pendingHandshakesMax) {
      this.#pending.takeSurplus(source)?.destroy();
    }
    if (
      this.#open >= settings.connectionsMax ||
      this.#pending.size >= settings.pendingHandshakesMax
    ) {
      counters.connectionsRefused += 1;
      socket.destroy();
      return;
    }
    this.#open += 1;
    this.#pending.add(source, socket);
    counters.pendingHandshakes += 1;
    socket.once("close", () => (this.#open -= 1));
    void this.#handshake(socket);
  }

  async #handshake(socket: Socket): Promise<void> {
    const { counters } = this.#host;
    let connection: C;
    try {
      connection = await this.#receive(socket);
    } catch (error) {
      const isTurnedAway = isTransportError(error) && error.retryAfterMs !== undefined;
      counters[isTurnedAway ? "connectionsRefused" : "handshakesFailed"] += 1;
      socket.destroy();
      return;
    } finally {
      counters.pendingHandshakes -= 1;
      this.#pending.delete(socket);
    }
    if (this.#closing !== undefined) {
      connection.destroy(new TransportError("closed", "the listener is closed"));
      return;
    }
    this.#host.adopt(connection);
    deliverConnection(connection, this.#onConnection);
  }

  async #receive(socket: Socket): Promise<C> {
    const remote = { host: unmapHost(socket.remoteAddress ?? ""), port: socket.remotePort ?? 0 };
    const secured = (await this.#layer.secure?.(socket)) ?? socket;
    const framed = new FramedSocket(secured, {
      // No application frame is allowed before the hello frame.
      frameBytesMax: 0,
      remote,
      handler: { onFrame: () => undefined, onGone: () => undefined },
    });
    // A shared port has paused it.
    framed.resume();
    const create = this.#layer.identify(secured);
    return acceptHandshake(framed, this.#host.settings, this.#frameBytesMax, create);
  }
}
