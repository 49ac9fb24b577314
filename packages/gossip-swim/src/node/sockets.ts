import { connect, createServer, type Server, type Socket } from "node:net";
import type { Address } from "../address.ts";
import { onAbort } from "../driver/or-aborted.ts";
import { CallbackGuard } from "../callback-guard.ts";
import { SocketConnection, type SwimConnection } from "./connection.ts";
import { createCounts, type SwimSocketsCounts } from "./counts.ts";
import { isSocketError, SocketError, toSocketError } from "./errors.ts";
import { unmapHost } from "./address-family.ts";
import { portAttemptsMax } from "./limits.ts";
import {
  resolveSocketsOptions,
  type SwimSocketsOptions,
  type SwimSocketsSettings,
} from "./options.ts";
import { bindPackets, type PacketSocket } from "./packet-socket.ts";
import { StreamListener } from "./stream-listener.ts";

/** UDP and TCP on one port, as in memberlist. */
export interface SwimSockets {
  /** The address they listen on, with the actual port. */
  readonly address: Address;
  /**
   * Sends a packet to an IP address, best effort. Never throws; failures are counted. Do not modify
   * the bytes afterwards.
   */
  send(to: Address, bytes: Uint8Array): void;
  /**
   * Opens a stream to an IP address or host name.
   * @throws SocketError `refused`, `unreachable`, `timeout`, `aborted`, `broken`, `closed`,
   *   `invalid-argument`
   */
  dial(to: Address, options?: { readonly signal?: AbortSignal }): Promise<SwimConnection>;
  counts(): SwimSocketsCounts;
  /** Destroys all streams and frees the port. Idempotent. */
  close(): Promise<void>;
}

/**
 * Opens a UDP socket and a TCP listener on the same port.
 * @throws SocketError `address-in-use`, `address-unavailable`, `invalid-argument`; nothing stays
 *   open
 */
export async function createSwimSockets(options: SwimSocketsOptions): Promise<SwimSockets> {
  const settings = resolveSocketsOptions(options);
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await openBoth(settings);
    } catch (error) {
      const isTaken = isSocketError(error) && error.code === "address-in-use";
      // The system chose a port that is free for UDP but not for TCP.
      if (!isTaken || settings.port !== 0 || attempt === portAttemptsMax) throw error;
    }
  }
}

async function openBoth(settings: SwimSocketsSettings): Promise<SwimSockets> {
  const counts = createCounts();
  const packets = await bindPackets(settings, counts);
  const address = { host: settings.host, port: packets.port };
  const server = createServer({ noDelay: true, allowHalfOpen: true });
  const listener = new StreamListener(server, () => (counts.listenErrors += 1));
  try {
    await listener.listen(address);
  } catch (error) {
    await packets.close();
    throw error;
  }
  return new Sockets({ settings, counts, packets, server, listener, address });
}

interface SocketsDependencies {
  readonly settings: SwimSocketsSettings;
  readonly counts: ReturnType<typeof createCounts>;
  readonly packets: PacketSocket;
  readonly server: Server;
  readonly listener: StreamListener;
  readonly address: Address;
}

class Sockets implements SwimSockets {
  readonly address: Address;
  readonly #deps: SocketsDependencies;
  readonly #connections = new Set<SocketConnection>();
  #inboundBytes = 0;
  #isClosed = false;

  constructor(deps: SocketsDependencies) {
    this.#deps = deps;
    this.address = deps.address;
    const { settings, server, packets, counts } = deps;
    packets.receive((from, bytes) => {
      settings.guard.call("onPacket", () => settings.onPacket(from, bytes));
    });
    server.maxConnections = settings.inboundConnectionsMax;
    server.on("drop", () => (counts.connectionsRefused += 1));
    server.on("connection", (socket) => this.#accept(socket));
  }

  send(to: Address, bytes: Uint8Array): void {
    this.#deps.packets.send(to, bytes);
  }

  /** Opens a stream. A failed attempt leaves nothing open. */
  async dial(
    to: Address,
    { signal }: { readonly signal?: AbortSignal } = {},
  ): Promise<SwimConnection> {
    if (this.#isClosed) throw new SocketError("closed", "the sockets are closed");
    if (signal?.aborted === true) throw aborted(signal);
    const socket = openSocket(to);
    const timeoutMs = this.#deps.settings.streamTimeoutMs;
    const connection = new SocketConnection(socket, {
      remote: to,
      timeoutMs,
      mayBuffer: () => true,
    });
    // `close` must also destroy a connection that is not established yet.
    this.#keep(connection);
    const release = onAbort(signal, () => connection.destroy(signal && aborted(signal)));
    await new Promise((resolve, reject) => {
      socket.once("connect", resolve);
      socket.once("close", () => reject(connection.reason));
    }).finally(release);
    return connection;
  }

  counts(): SwimSocketsCounts {
    return { ...this.#deps.counts };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const closed = Promise.all([this.#deps.packets.close(), this.#deps.listener.close()]);
    const reason = new SocketError("closed", "the sockets are closed");
    for (const connection of this.#connections) connection.destroy(reason);
    await closed;
    await Promise.all([...this.#connections].map((connection) => connection.gone));
  }

  #accept(socket: Socket): void {
    const { settings, counts } = this.#deps;
    counts.connectionsAccepted += 1;
    let heldBytes = 0;
    const mayBuffer = (bytes: number): boolean => {
      if (this.#inboundBytes + bytes > settings.inboundBytesMax) {
        counts.connectionsTooBusy += 1;
        return false;
      }
      heldBytes += bytes;
      this.#inboundBytes += bytes;
      return true;
    };
    const remote = { host: unmapHost(socket.remoteAddress ?? ""), port: socket.remotePort ?? 0 };
    const timeoutMs = settings.streamTimeoutMs;
    const connection = new SocketConnection(socket, { remote, timeoutMs, mayBuffer });
    this.#keep(connection);
    void connection.gone.then(() => (this.#inboundBytes -= heldBytes));
    const guard = new CallbackGuard((error, what) => {
      connection.destroy();
      settings.guard.report(error, what);
    });
    guard.call("onConnection", () => settings.onConnection(connection));
  }

  #keep(connection: SocketConnection): void {
    this.#connections.add(connection);
    void connection.gone.then(() => this.#connections.delete(connection));
  }
}

function openSocket({ host, port }: Address): Socket {
  if (typeof host !== "string") {
    throw new SocketError("invalid-argument", "an address must be { host, port }");
  }
  try {
    return connect({ host, port, noDelay: true, allowHalfOpen: true });
  } catch (error) {
    throw toSocketError(error);
  }
}

function aborted({ reason }: AbortSignal): SocketError {
  return new SocketError("aborted", "the dial was aborted", { cause: reason });
}
