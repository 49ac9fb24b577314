import type { Socket } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { CLIENT_HELLO_BYTES_MAX } from "./limits.ts";

/**
 * Holds what a dialer has sent while its socket waits for the handshake. A socket with unread data
 * would not notice that the dialer has closed it.
 */
export class HeldHello {
  readonly #socket: Socket;
  #bytes = Buffer.alloc(0);
  readonly #onData = (data: Buffer): void => {
    this.#bytes = Buffer.concat([this.#bytes, data]);
    if (this.#bytes.length > CLIENT_HELLO_BYTES_MAX) this.#socket.destroy();
  };

  /** Reads from a paused socket. Resolves when it has seen a close that had already arrived. */
  static async read(socket: Socket): Promise<HeldHello> {
    const hello = new HeldHello(socket);
    // The event loop polls the socket between these two turns.
    await nextTurn();
    await nextTurn();
    return hello;
  }

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on("data", this.#onData).resume();
  }

  get bytes(): Buffer {
    return this.#bytes;
  }

  /** Puts the data back for the next reader. Returns false if the dialer has closed the socket. */
  putBack(): boolean {
    const socket = this.#socket.off("data", this.#onData).pause();
    if (socket.readable) socket.unshift(this.#bytes);
    return socket.readable;
  }
}
