import { connect, type Socket } from "node:net";

const REQUEST = "GET /_ping HTTP/1.1\r\nHost: docker\r\n\r\n";

/**
 * Pings the Engine over a connection that stays open. Any response counts, so it needs no HTTP
 * client, which would take four times the CPU time.
 */
export class Pinger {
  readonly #socketPath: string;
  #socket: Socket | undefined;
  #isReusable = false;
  #settle: ((isAnswered: boolean) => void) | undefined;

  constructor(socketPath: string) {
    this.#socketPath = socketPath;
  }

  /**
   * Resolves with whether the Engine has responded, and has no time limit. Send one at a time.
   * @param signal Also closes the connection.
   */
  ping(signal: AbortSignal): Promise<boolean> {
    if (signal.aborted) return Promise.resolve(false);
    if (!this.#isReusable || this.#socket?.writable !== true) {
      this.#socket?.destroy();
      this.#socket = this.#connect(signal);
      this.#isReusable = true;
    }
    this.#socket.write(REQUEST);
    return new Promise((resolve) => (this.#settle = resolve));
  }

  /** Makes the next ping use a new connection, which shows that the Engine still accepts them. */
  reconnect(): void {
    this.#isReusable = false;
  }

  #connect(signal: AbortSignal): Socket {
    const socket = connect(this.#socketPath);
    const close = (): void => void socket.destroy();
    signal.addEventListener("abort", close);
    return socket
      .on("data", () => this.#settle?.(true))
      .on("error", close)
      .on("close", () => {
        signal.removeEventListener("abort", close);
        if (this.#socket === socket) this.#settle?.(false);
      });
  }
}
