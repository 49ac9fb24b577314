import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import type { Address } from "../address.ts";
import { checkAddress } from "../parse-address.ts";
import { TransportError } from "../errors.ts";
import { deliver } from "../internal/callbacks.ts";
import { requireType } from "../internal/argument-checks.ts";
import { requireSize } from "../internal/size-checks.ts";
import type { BindOptions, DatagramSocket } from "../transport.ts";
import { DATAGRAM_QUEUE_BYTES_MAX } from "./limits.ts";
import { mapError } from "./map-error.ts";
import { lookupMapped, lookupV4, unmapHost } from "./mapped-address.ts";
import type { NodeSettings } from "./options.ts";

/** Dependencies of a datagram socket. */
export interface DatagramHost {
  readonly settings: NodeSettings;
  readonly counters: { datagramsDropped: number };
  /** Called when a socket closes. */
  forget(socket: DatagramSocket): void;
}

/**
 * Requested size of the receive buffer in bytes, for bursts of gossip while the event loop is busy.
 * The system may grant less.
 */
const RECEIVE_BUFFER_BYTES = 1024 * 1024;

/** Binds a UDP socket. Resolves with the actual port. */
export async function bindNode(host: DatagramHost, options: BindOptions): Promise<DatagramSocket> {
  requireType(options.onDatagram, "onDatagram", "function");
  const { address } = options;
  const recvBufferSize = RECEIVE_BUFFER_BYTES;
  const socket = address.host.includes(":")
    ? createSocket({ type: "udp6", recvBufferSize, lookup: lookupMapped })
    : createSocket({ type: "udp4", recvBufferSize, lookup: lookupV4 });
  const listening = once(socket, "listening");
  socket.bind({ address: address.host, port: address.port, exclusive: true });
  try {
    await listening;
  } catch (error) {
    socket.close();
    throw error instanceof Error ? mapError(error, address) : error;
  }
  // After binding, errors are about single packets and count as losses.
  socket.on("error", () => (host.counters.datagramsDropped += 1));
  return new NodeDatagramSocket(socket, host, options);
}

class NodeDatagramSocket implements DatagramSocket {
  readonly address: Address;
  readonly #socket: Socket;
  readonly #host: DatagramHost;
  #closing: Promise<void> | undefined;

  constructor(socket: Socket, host: DatagramHost, options: BindOptions) {
    this.#socket = socket;
    this.#host = host;
    this.address = { host: options.address.host, port: socket.address().port };
    socket.on("message", (data, remote) => {
      if (data.length > host.settings.limits.datagramBytesMax) {
        this.#drop();
        return;
      }
      const from = { host: unmapHost(remote.address), port: remote.port };
      deliver({ from, data }, options, host.counters);
    });
  }

  send(to: Address, data: Uint8Array): void {
    checkAddress(to, 1);
    requireSize("datagram", data, this.#host.settings.limits.datagramBytesMax);
    if (this.#closing !== undefined) {
      throw new TransportError("closed", "the datagram socket is closed");
    }
    if (queuedBytes(this.#socket) + data.length > DATAGRAM_QUEUE_BYTES_MAX) {
      this.#drop();
      return;
    }
    // Node reads the bytes in a later tick, when the caller may have reused them.
    this.#socket.send(Buffer.from(data), to.port, to.host, (error) => {
      if (error !== null) this.#drop();
    });
  }

  close(): Promise<void> {
    this.#host.forget(this);
    this.#closing ??= new Promise((resolve) => this.#socket.close(() => resolve()));
    return this.#closing;
  }

  #drop(): void {
    this.#host.counters.datagramsDropped += 1;
  }
}

/** Returns the size of the send queue. Deno's sockets do not report it. */
function queuedBytes(socket: Partial<Socket>): number {
  return socket.getSendQueueSize?.() ?? 0;
}
