import type { Socket } from "node:net";
import type { Address } from "../address.ts";
import type { StreamConnection } from "../driver/ports.ts";
import { SocketError, toSocketError } from "./errors.ts";
import { lingerMs } from "./limits.ts";

/** A TCP connection as a byte stream. `frames` yields chunks as they arrive. */
export interface SwimConnection extends StreamConnection {
  readonly remote: Address;
}

interface ConnectionOptions {
  readonly remote: Address;
  readonly timeoutMs: number;
  /** Whether this connection may buffer this many more bytes. */
  readonly mayBuffer: (bytes: number) => boolean;
}

/**
 * ```text
 * open ──close()──► closing ──both sides ended, or time over──► gone
 *   └────── destroy(), error, time over ────────────────────────┘
 * ```
 */
export class SocketConnection implements SwimConnection {
  readonly remote: Address;
  readonly frames: AsyncIterable<Uint8Array>;
  /** Resolves when the socket is closed. */
  readonly gone: Promise<void>;
  readonly #socket: Socket;
  readonly #options: ConnectionOptions;
  #isClosing = false;
  #reason: SocketError | undefined;
  #deadline: NodeJS.Timeout | undefined;
  #changed: PromiseWithResolvers<void> = Promise.withResolvers();

  constructor(socket: Socket, options: ConnectionOptions) {
    this.#socket = socket;
    this.#options = options;
    this.remote = options.remote;
    this.#destroyAfter(options.timeoutMs);
    // Has no `return`, so that leaving a loop does not end the iteration.
    const chunks = { next: () => this.#nextChunk() };
    this.frames = { [Symbol.asyncIterator]: () => chunks };
    this.gone = new Promise((resolve) => socket.once("close", () => resolve()));
    socket.on("error", (error) => (this.#reason ??= toSocketError(error)));
    socket.on("readable", () => this.#onReadable());
    socket.on("end", () => this.#wake());
    socket.on("close", () => this.#onGone());
    socket.on("finish", () => this.#destroyAfter(lingerMs));
  }

  /** Why the connection ended, or will end. */
  get reason(): SocketError {
    return this.#reason ?? new SocketError("closed", "the stream is closed");
  }

  async send(frame: Uint8Array): Promise<void> {
    if (this.#isClosing || this.#socket.destroyed) throw this.reason;
    this.#destroyAfter(this.#options.timeoutMs);
    const { promise, resolve, reject } = Promise.withResolvers<undefined>();
    this.#socket.write(frame, (error) => {
      if (error) reject(this.#reason ?? toSocketError(error));
      else resolve(undefined);
    });
    await promise;
  }

  async close(): Promise<void> {
    if (!this.#isClosing) {
      this.#isClosing = true;
      this.#socket.end();
      // Reads and drops further data. Unread data would make the system reset the connection and
      // lose what was sent.
      this.#onReadable();
    }
    await this.gone;
  }

  destroy(reason?: SocketError): void {
    this.#reason ??= reason ?? this.reason;
    this.#socket.destroy();
  }

  async #nextChunk(): Promise<IteratorResult<Uint8Array, undefined>> {
    for (;;) {
      if (this.#isClosing || this.#socket.readableEnded) return { done: true, value: undefined };
      if (this.#socket.destroyed) throw this.reason;
      const chunk = this.#socket.read() as Buffer | null;
      if (chunk === null) {
        await this.#changed.promise;
      } else if (this.#options.mayBuffer(chunk.length)) {
        return { done: false, value: chunk };
      } else {
        this.destroy(new SocketError("too-busy", "peers sent more than inboundBytesMax at once"));
      }
    }
  }

  #onReadable(): void {
    if (this.#isClosing) while (this.#socket.read() !== null);
    this.#wake();
  }

  #onGone(): void {
    clearTimeout(this.#deadline);
    this.#wake();
  }

  #wake(): void {
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }

  /** Destroys the connection after a timeout, replacing any earlier deadline. */
  #destroyAfter(timeoutMs: number): void {
    clearTimeout(this.#deadline);
    this.#deadline = setTimeout(
      () => this.destroy(new SocketError("timeout", `the stream took longer than ${timeoutMs} ms`)),
      timeoutMs,
    );
  }
}
