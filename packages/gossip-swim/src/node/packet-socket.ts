import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import type { Address } from "../address.ts";
import type { MutableCounts } from "./counts.ts";
import { toSocketError } from "./errors.ts";
import { lookupV4, lookupV6, unmapHost } from "./address-family.ts";
import { packetQueueBytesMax, receiveBufferBytes } from "./limits.ts";

/** Binds a UDP socket. @throws SocketError */
export async function bindPackets(
  { host, port }: Address,
  counts: MutableCounts,
): Promise<PacketSocket> {
  const socket = host.includes(":")
    ? createSocket({ type: "udp6", lookup: lookupV6 })
    : createSocket({ type: "udp4", lookup: lookupV4 });
  const listening = once(socket, "listening");
  socket.bind({ address: host, port, exclusive: true });
  try {
    await listening;
  } catch (error) {
    socket.close();
    throw toSocketError(error);
  }
  growReceiveBuffer(socket);
  return new PacketSocket(socket, counts);
}

/**
 * Requests smaller buffers until the system accepts one: some systems reject large sizes, others
 * grant what they can.
 */
export function growReceiveBuffer(socket: Pick<Socket, "setRecvBufferSize">): void {
  for (let bytes = receiveBufferBytes; bytes >= 1024; bytes /= 2) {
    try {
      socket.setRecvBufferSize(bytes);
      return;
    } catch {
      // This size is too large for the system.
    }
  }
}

/** A bound UDP socket. All methods are on the hot path. */
export class PacketSocket {
  readonly port: number;
  readonly #socket: Socket;
  readonly #counts: MutableCounts;
  readonly #onSent: (error: Error | null) => void;
  #closing: Promise<void> | undefined;

  constructor(socket: Socket, counts: MutableCounts) {
    this.port = socket.address().port;
    this.#socket = socket;
    this.#counts = counts;
    this.#onSent = (error) => {
      if (error === null) counts.packetsSent += 1;
      else counts.packetsUnsent += 1;
    };
    // After binding, errors are about single packets.
    socket.on("error", () => (counts.receiveErrors += 1));
  }

  receive(onPacket: (from: Address, bytes: Uint8Array) => void): void {
    this.#socket.on("message", (bytes, { address, port }) => {
      this.#counts.packetsReceived += 1;
      onPacket({ host: unmapHost(address), port }, bytes);
    });
  }

  send(to: Address, bytes: Uint8Array): void {
    if (this.#closing !== undefined || queuedBytes(this.#socket) > packetQueueBytesMax) {
      this.#counts.packetsUnsent += 1;
      return;
    }
    try {
      this.#socket.send(bytes, to.port, to.host, this.#onSent);
    } catch {
      this.#counts.packetsUnsent += 1;
    }
  }

  close(): Promise<void> {
    this.#closing ??= new Promise((resolve) => this.#socket.close(() => resolve()));
    return this.#closing;
  }
}

/** Returns the size of the send queue. Deno's sockets do not report it. */
function queuedBytes(socket: Partial<Socket>): number {
  return socket.getSendQueueSize?.() ?? 0;
}
