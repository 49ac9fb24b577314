import { createSocket, type Socket } from "node:dgram";
import { isIPv6 } from "node:net";
import { BUFFER_BYTES_MAX } from "../limits.ts";
import type { Address } from "../types.ts";
import { Stream } from "./stream.ts";

/**
 * Base class of UDP streams. UDP has no backpressure, so datagrams are dropped while the other side
 * is full.
 */
export abstract class DatagramStream extends Stream {
  #isPaused = false;

  receive(datagram: Buffer): void {
    if (!this.#isPaused) this.onData(datagram);
  }

  protected override pause(): void {
    this.#isPaused = true;
  }

  protected override resume(): void {
    this.#isPaused = false;
  }
}

/** The datagrams of one client to and from a target. */
export class TargetFlow extends DatagramStream {
  readonly #socket: Socket;
  #isClosed = false;

  constructor({ host, port }: Address) {
    super();
    this.#socket = createSocket(isIPv6(host) ? "udp6" : "udp4");
    this.#socket.on("message", (datagram) => this.receive(datagram));
    this.#socket.on("error", () => {
      this.abort();
      this.onBroken();
    });
    this.#socket.connect(port, host);
  }

  /** Calls back once, with whether the socket could be opened. */
  whenOpen(done: (isOpen: boolean) => void): void {
    const fail = (): void => done(false);
    this.#socket.once("close", fail).once("connect", () => {
      this.#socket.off("close", fail);
      done(true);
    });
  }

  override write(datagram: Buffer): boolean {
    if (!this.#isClosed && this.#socket.getSendQueueSize() < BUFFER_BYTES_MAX) {
      this.#socket.send(Buffer.from(datagram));
    }
    return true;
  }

  override abort(): void {
    if (!this.#isClosed) this.#socket.close();
    this.#isClosed = true;
  }

  /** UDP has no half-open state. */
  protected override end(): void {
    this.abort();
    this.onEnd();
  }
}
