import type { Socket } from "node:net";
import { type Address, formatAddress } from "../address.ts";
import { TransportError } from "../errors.ts";
import { FairQueue } from "../internal/fair-queue.ts";
import { readFirstByte, TLS_HANDSHAKE_BYTE } from "../internal/first-byte.ts";
import { HANDSHAKE_TIMEOUT_MS_DEFAULT, SILENT_SOCKETS_MAX } from "./limits.ts";
import { openTcpPort, type SocketReceiver, type TcpPort } from "./tcp-port.ts";

/** How a connection begins: with a TLS handshake, or with a frame. */
export type WireKind = "tls" | "plain";

/** Counters of shared ports since their creation, and the current number of silent connections. */
export interface SharedPortsStats {
  /**
   * Connections that have not sent anything yet, so that it is not known for which transport they
   * are.
   */
  readonly silent: number;
  /**
   * Connections that were closed: silent for 5 s, too many silent ones, or no listener for their
   * kind.
   */
  readonly dropped: number;
}

/**
 * Lets a TLS transport and a plain one listen on the same TCP ports, to change from one to the
 * other without an interruption. Pass it to both as the option `sharedPorts`. The second one
 * listens on the address of the first. A port is free when both listeners are closed.
 */
export interface SharedPorts {
  /** Used by the transports. */
  open(kind: WireKind, address: Address, receiver: SocketReceiver): Promise<TcpPort>;
  stats(): SharedPortsStats;
}

/** Creates {@link SharedPorts}. It opens no port by itself. */
export function createSharedPorts(): SharedPorts {
  return new Ports();
}

class Ports implements SharedPorts {
  readonly counters = { silent: 0, dropped: 0 };
  readonly #byAddress = new Map<string, SharedPort>();

  async open(kind: WireKind, address: Address, receiver: SocketReceiver): Promise<TcpPort> {
    const known = address.port === 0 ? undefined : this.#byAddress.get(formatAddress(address));
    const port = known ?? new SharedPort(address, this.counters);
    port.add(kind, receiver);
    // A fixed port is known before it is open, so that two listeners can start at the same time.
    if (address.port !== 0) this.#byAddress.set(formatAddress(address), port);
    const remove = (at: Address): void => {
      if (!port.remove(kind)) return;
      if (this.#byAddress.get(formatAddress(at)) === port) {
        this.#byAddress.delete(formatAddress(at));
      }
    };
    try {
      const opened = await port.opened;
      this.#byAddress.set(formatAddress(opened.address), port);
      return { address: opened.address, close: () => remove(opened.address) };
    } catch (error) {
      remove(address);
      throw error;
    }
  }

  stats(): SharedPortsStats {
    return { ...this.counters };
  }
}

/** One port with a listener for each kind. */
class SharedPort implements SocketReceiver {
  readonly opened: Promise<TcpPort>;
  readonly #counters: { silent: number; dropped: number };
  readonly #receivers = new Map<WireKind, SocketReceiver>();
  readonly #silent = new FairQueue<Socket>();

  constructor(address: Address, counters: { silent: number; dropped: number }) {
    this.#counters = counters;
    this.opened = openTcpPort(address, this);
  }

  add(kind: WireKind, receiver: SocketReceiver): void {
    if (this.#receivers.has(kind)) {
      throw new TransportError("address-in-use", `another ${kind} listener uses this port`);
    }
    this.#receivers.set(kind, receiver);
  }

  /** Returns true if this was the last listener; the port is closed then. */
  remove(kind: WireKind): boolean {
    if (!this.#receivers.delete(kind) || this.#receivers.size > 0) return false;
    for (const socket of this.#silent) socket.destroy();
    void this.opened.then(
      (port) => port.close(),
      () => undefined,
    );
    return true;
  }

  onSocket(socket: Socket): void {
    socket.on("error", () => undefined);
    const source = socket.remoteAddress ?? "";
    if (this.#silent.size >= SILENT_SOCKETS_MAX) this.#silent.takeSurplus(source)?.destroy();
    if (this.#silent.size >= SILENT_SOCKETS_MAX) this.#drop(socket);
    else void this.#pass(socket, source);
  }

  onAcceptError(): void {
    for (const receiver of this.#receivers.values()) receiver.onAcceptError();
  }

  async #pass(socket: Socket, source: string): Promise<void> {
    this.#silent.add(source, socket);
    this.#counters.silent += 1;
    let kind: WireKind | undefined;
    try {
      const first = await readFirstByte(socket, HANDSHAKE_TIMEOUT_MS_DEFAULT);
      kind = first === TLS_HANDSHAKE_BYTE ? "tls" : "plain";
    } catch {
      // No data arrived, so the socket cannot be routed to a listener.
    }
    this.#silent.delete(socket);
    this.#counters.silent -= 1;
    const receiver = kind && this.#receivers.get(kind);
    if (receiver === undefined) this.#drop(socket);
    else receiver.onSocket(socket);
  }

  #drop(socket: Socket): void {
    this.#counters.dropped += 1;
    socket.destroy();
  }
}
