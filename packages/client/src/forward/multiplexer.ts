import type { Duplex } from "node:stream";
import { finished } from "node:stream/promises";
import { ClientError, messageOf } from "../errors.ts";
import { ForwardedStream } from "./forwarded-stream.ts";
import { createFrameDecoder, encodeHeader, type Frame, KIND } from "./frames.ts";
import { BATCH_BYTES, UNSENT_BYTES_MAX } from "./limits.ts";

/**
 * Carries many connections over one, between a client and a manager. Each has its own flow control,
 * and each of its directions ends separately.
 */
export class Multiplexer {
  /** Resolves when the session has ended, to the error of its unfinished connections. */
  readonly closed: Promise<ClientError>;
  readonly #socket: Duplex;
  readonly #onOpen: ((stream: ForwardedStream) => void) | undefined;
  readonly #streams = new Map<number, ForwardedStream>();
  #lastId = 0;
  #isDraining = false;
  #failure: ClientError | undefined;

  /** @param onOpen - Only for the manager. It accepts with `openWindow`, or destroys the stream. */
  constructor(socket: Duplex, onOpen?: (stream: ForwardedStream) => void) {
    this.#socket = socket;
    this.#onOpen = onOpen;
    this.closed = this.#receive();
  }

  /** Asks the manager for a connection. @throws ClientError if the session has ended. */
  open(): ForwardedStream {
    if (this.#failure !== undefined) throw this.#failure;
    const id = this.#lastId + 1;
    this.#send({ kind: KIND.open, id, payload: Buffer.alloc(0) });
    return this.#add(id);
  }

  /** Ends the session as soon as it has no connections. */
  drain(): void {
    this.#isDraining = true;
    if (this.#streams.size === 0) this.#socket.end();
  }

  /** Fails the unfinished connections. The other side gets the error's `status` and `message`. */
  resetAll(error: Error): void {
    for (const stream of this.#streams.values()) if (!stream.isComplete) stream.destroy(error);
  }

  async #receive(): Promise<ClientError> {
    const socket = this.#socket;
    const decode = createFrameDecoder((frame) => this.#dispatch(frame));
    socket.resume().on("data", (chunk: Buffer) => {
      try {
        decode(chunk);
      } catch (cause) {
        socket.destroy(new Error(messageOf(cause)));
      }
    });
    const ended = finished(socket, { writable: false });
    const reason = await ended.then(() => "the other side has closed it", messageOf);
    socket.destroy();
    const message = `the connection to the manager has ended (${reason})`;
    this.#failure = new ClientError("interrupted", message);
    this.resetAll(this.#failure);
    return this.#failure;
  }

  #dispatch(frame: Frame): void {
    // Frames may still arrive for a connection that this side has reset.
    if (frame.kind !== KIND.open) this.#streams.get(frame.id)?.receive(frame);
    else if (this.#onOpen !== undefined && frame.id > this.#lastId) {
      this.#onOpen(this.#add(frame.id));
    } else throw new RangeError("unexpected request for a connection");
  }

  #add(id: number): ForwardedStream {
    const stream = new ForwardedStream((kind, payload = Buffer.alloc(0), onSent) =>
      this.#send({ kind, id, payload }, onSent),
    );
    this.#lastId = id;
    this.#streams.set(id, stream);
    return stream.once("close", () => {
      this.#streams.delete(id);
      if (this.#isDraining) this.drain();
    });
  }

  #send(frame: Frame, onSent?: () => void): void {
    const socket = this.#socket;
    if (socket.writableLength > UNSENT_BYTES_MAX) socket.destroy();
    if (!socket.writable) return;
    if (socket.writableCorked === 0) {
      socket.cork();
      setImmediate(() => socket.uncork());
    }
    socket.write(encodeHeader(frame));
    if (socket.writableLength < BATCH_BYTES) {
      socket.write(frame.payload);
      onSent?.();
    } else {
      // After an error, `#receive` fails all connections.
      socket.write(frame.payload, (error) => error ?? onSent?.());
    }
  }
}
