import { connect, type Socket } from "node:net";
import type { Address } from "../types.ts";
import { onReadOptions, takeAccepted, writeNow } from "./fast-socket.ts";
import { Stream } from "./stream.ts";

/** A TCP connection with a client or a target. */
export class SocketStream extends Stream {
  readonly socket: Socket;

  /**
   * Takes an accepted socket, or connects to an address. `readBytes` limits the chunks from that
   * address.
   */
  constructor(source: Socket | Address, readBytes?: number) {
    super();
    const onData = (chunk: Buffer): void => this.onData(chunk);
    const socket =
      "host" in source
        ? connect({
            host: source.host,
            port: source.port,
            onread: onReadOptions(onData, readBytes),
          })
        : takeAccepted(source, onData);
    this.socket = socket;
    socket.allowHalfOpen = true;
    socket.setNoDelay();
    socket.on("drain", () => this.onDrain());
    socket.on("end", () => this.onEnd());
    socket.on("error", () => this.onBroken());
  }

  /** Calls back once, with whether the connection to the address was established. */
  whenOpen(done: (isOpen: boolean) => void): void {
    const fail = (): void => done(false);
    this.socket.once("close", fail).once("connect", () => {
      this.socket.off("close", fail);
      done(true);
    });
  }

  override write(chunk: Buffer): boolean {
    return writeNow(this.socket, chunk);
  }

  override abort(): void {
    const { socket } = this;
    if (socket.destroyed) return;
    if (socket.connecting) socket.destroy();
    else if (socket.writableEnded) socket.destroySoon();
    else socket.resetAndDestroy();
  }

  protected override end(): void {
    const { socket } = this;
    // Closing also sends the FIN, and saves a system call.
    if (socket.readableEnded && socket.writableLength === 0) socket.destroy();
    else socket.end();
  }

  protected override pause(): void {
    this.socket.pause();
  }

  protected override resume(): void {
    this.socket.resume();
  }
}
