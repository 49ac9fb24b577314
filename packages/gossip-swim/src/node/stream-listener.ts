import { once } from "node:events";
import type { Server } from "node:net";
import type { Address } from "../address.ts";
import { toSocketError } from "./errors.ts";
import { listenBackoffMs } from "./limits.ts";

/**
 * A TCP server that recovers from accept errors. If the system cannot accept (no memory, no file
 * descriptors), the error repeats immediately. So the server stops listening for a while, longer
 * after each error.
 */
export class StreamListener {
  readonly #server: Server;
  readonly #onError: () => void;
  #delayMs = 0;
  #timer: NodeJS.Timeout | undefined;
  #closing: Promise<void> | undefined;

  constructor(server: Server, onError: () => void) {
    this.#server = server;
    this.#onError = onError;
  }

  /** Starts to listen. Call it once. @throws SocketError */
  async listen({ host, port }: Address): Promise<void> {
    const listening = once(this.#server, "listening");
    this.#server.listen({ host, port, exclusive: true });
    try {
      await listening;
    } catch (error) {
      throw toSocketError(error);
    }
    const bound = this.#server.address();
    const again = { host, port: typeof bound === "object" && bound !== null ? bound.port : port };
    this.#server.on("connection", () => (this.#delayMs = 0));
    this.#server.on("error", () => this.#pauseListening(again));
  }

  /** Resolves when all connections are closed, too. The caller must destroy them. */
  close(): Promise<void> {
    clearTimeout(this.#timer);
    this.#closing ??= new Promise((resolve) => this.#server.close(() => resolve()));
    return this.#closing;
  }

  #pauseListening(address: Address): void {
    if (this.#closing !== undefined) return;
    this.#onError();
    this.#server.close();
    const [firstMs, mostMs] = listenBackoffMs;
    this.#delayMs = Math.min(Math.max(firstMs, 2 * this.#delayMs), mostMs);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(
      () => this.#server.listen({ ...address, exclusive: true }),
      this.#delayMs,
    );
  }
}
