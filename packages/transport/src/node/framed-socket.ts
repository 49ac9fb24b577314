import type { Socket } from "node:net";
import type { Address } from "../address.ts";
import type { TransportError } from "../errors.ts";
import { createFrameDecoder, type Frame, type FrameDecoder } from "../framing/decode.ts";
import { FRAME_HEADER_BYTES, type FrameKind, writeFrameHeader } from "../framing/encode.ts";
import { connectionClosed } from "../internal/failures.ts";
import { CONTROL_BYTES_MAX } from "./limits.ts";
import { mapError } from "./map-error.ts";

/** Handles events of a {@link FramedSocket}. Replaced after the handshake. */
export interface FramedSocketHandler {
  onFrame(frame: Frame): void;
  /** Called once when the socket is closed, with the reason if there is one. */
  onGone(error: TransportError | undefined): void;
}

/**
 * A TCP socket for frames. It combines small writes of one tick, handles back-pressure, and closes
 * on invalid data.
 */
export class FramedSocket {
  handler: FramedSocketHandler;
  readonly remote: Address;
  /** Time of the last received bytes, by `performance.now()`. */
  lastReceivedMs: number = performance.now();
  /** The bytes that have arrived since the last write. */
  unansweredBytes = 0;
  readonly #socket: Socket;
  readonly #decoder: FrameDecoder;
  #corked = false;
  #drained: PromiseWithResolvers<void> | undefined;
  #error: TransportError | undefined;
  #gone = false;

  constructor(
    socket: Socket,
    options: { frameBytesMax: number; handler: FramedSocketHandler; remote: Address },
  ) {
    this.#socket = socket;
    this.handler = options.handler;
    this.remote = options.remote;
    this.#decoder = createFrameDecoder({
      frameBytesMax: options.frameBytesMax,
      controlBytesMax: CONTROL_BYTES_MAX,
    });
    socket.on("data", (chunk: Buffer) => this.#receive(chunk));
    socket.on("drain", () => this.#onDrain());
    // Once its end is queued, a socket no longer emits `drain`.
    socket.on("finish", () => this.#onDrain());
    socket.on("error", (error) => (this.#error ??= mapError(error, this.remote)));
    socket.on("close", () => this.#onClose());
  }

  /** Bytes buffered in user space. */
  get outboundBytes(): number {
    return this.#socket.writableLength;
  }

  /** Whether the system has accepted everything that was written, including the end. */
  get finished(): boolean {
    return this.#socket.writableFinished;
  }

  get paused(): boolean {
    return this.#socket.isPaused();
  }

  setFrameBytesMax(frameBytesMax: number): void {
    this.#decoder.setFrameBytesMax(frameBytesMax);
  }

  /**
   * Writes a copy of a frame. Returns true if the caller may continue immediately; otherwise await
   * {@link FramedSocket.drained}.
   */
  write(kind: FrameKind, payload: Uint8Array): boolean {
    this.#cork();
    this.unansweredBytes = 0;
    const bytes = Buffer.allocUnsafe(FRAME_HEADER_BYTES + payload.length);
    writeFrameHeader(bytes, kind, payload.length);
    bytes.set(payload, FRAME_HEADER_BYTES);
    return this.#socket.write(bytes);
  }

  /** Resolves when the system has accepted enough data. Rejects if the socket closes first. */
  async drained(): Promise<void> {
    if (this.#gone) throw this.#error ?? connectionClosed(this.remote);
    this.#drained ??= Promise.withResolvers();
    await this.#drained.promise;
  }

  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  /** Ends the writing side after the queued data. */
  end(): void {
    this.#uncork();
    this.#socket.end();
  }

  /** Destroys the socket and drops queued data. Only the first reason counts. */
  destroy(error: TransportError | undefined): void {
    this.#error ??= error;
    this.#socket.destroy();
  }

  #receive(chunk: Uint8Array): void {
    this.lastReceivedMs = performance.now();
    this.unansweredBytes += chunk.length;
    for (const frame of this.#decoder.decode(chunk)) {
      if (this.#socket.destroyed) return;
      this.handler.onFrame(frame);
    }
    const { error } = this.#decoder;
    if (error !== undefined) this.destroy(error);
  }

  #onDrain(): void {
    this.#drained?.resolve();
    this.#drained = undefined;
  }

  #onClose(): void {
    if (this.#gone) return;
    this.#gone = true;
    this.#drained?.reject(this.#error ?? connectionClosed(this.remote));
    this.handler.onGone(this.#error);
  }

  #cork(): void {
    if (this.#corked) return;
    this.#corked = true;
    this.#socket.cork();
    process.nextTick(() => this.#uncork());
  }

  #uncork(): void {
    if (!this.#corked) return;
    this.#corked = false;
    this.#socket.uncork();
  }
}
