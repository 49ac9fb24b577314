import { type ExecOutput, TaskAccessError } from "@waggle/swarm-state";
import { onAbort, withResolvers } from "@waggle/swarm-state/internal";
import type { Connection } from "@waggle/transport";
import type * as z from "zod";
import { decodeJson } from "../../peer/json.ts";
import { ACCESS_FRAME_BYTES, ACCESS_FRAMES_IN_FLIGHT, ACCESS_MESSAGES_MAX } from "../limits.ts";
import { invalidMessage } from "./messages.ts";

/** The first byte of a frame. */
const KIND = { message: 0, stdout: 1, stderr: 2, end: 3, acknowledgement: 4 } as const;

/**
 * Messages in JSON and a stream of data, in both directions of one connection. The receiver acknowledges each frame of data
 * when it has used it. So a slow reader stops the data, but not the messages or the end of the connection.
 */
export class Channel {
  readonly #connection: Connection;
  readonly #closed = new AbortController();
  readonly #messages: Buffer[] = [];
  readonly #data: ExecOutput[] = [];
  #hasDataEnded = false;
  #framesInFlight = 0;
  #change = withResolvers<undefined>();

  constructor(connection: Connection) {
    this.#connection = connection;
    void this.#receive();
  }

  /** Aborted when the connection has ended. What arrived before can still be read. */
  get signal(): AbortSignal {
    return this.#closed.signal;
  }

  sendMessage(message: object): void {
    this.#send(KIND.message, Buffer.from(JSON.stringify(message)));
  }

  /** Resolves when there is room for more. One call at a time. @throws TaskAccessError `unavailable` */
  async sendData(data: Uint8Array, stream: ExecOutput["stream"] = "stdout"): Promise<void> {
    for (let at = 0; at < data.length; at += ACCESS_FRAME_BYTES) {
      this.signal.throwIfAborted();
      await this.#until(() => this.#framesInFlight < ACCESS_FRAMES_IN_FLIGHT);
      this.#framesInFlight += 1;
      this.#send(KIND[stream], data.subarray(at, at + ACCESS_FRAME_BYTES));
    }
  }

  endData(): void {
    this.#send(KIND.end);
  }

  /** @throws TaskAccessError if the connection ends first, or the message is invalid. */
  async nextMessage<T>(schema: z.ZodType<T>): Promise<T> {
    await this.#until(() => this.#messages.length > 0);
    try {
      return decodeJson(this.#messages.shift() ?? new Uint8Array(), schema, "message");
    } catch (cause) {
      throw invalidMessage(cause);
    }
  }

  /** The other side's data. @throws TaskAccessError if the connection ends before the data. */
  async *output(): AsyncGenerator<ExecOutput> {
    for (;;) {
      await this.#until(() => this.#data.length > 0 || this.#hasDataEnded);
      const next = this.#data.shift();
      if (next === undefined) return;
      yield next;
      this.#send(KIND.acknowledgement);
    }
  }

  /** The same for data that has only one stream. */
  async *bytes(): AsyncGenerator<Uint8Array> {
    for await (const { data } of this.output()) yield data;
  }

  /** Idempotent. */
  close(reason: Error = lost()): void {
    this.#closed.abort(reason);
    this.#connection.destroy();
    this.#notify();
  }

  async #receive(): Promise<void> {
    try {
      for await (const frame of this.#connection.frames) {
        if (!this.#accept(frame)) this.close(invalidMessage());
        if (this.signal.aborted) return;
        this.#notify();
      }
      this.close();
    } catch (cause) {
      this.close(lost(cause));
    }
  }

  /** Returns false if the frame is invalid, or beyond a limit. */
  #accept(frame: Uint8Array): boolean {
    const data = frame.subarray(1);
    switch (frame[0]) {
      case KIND.message:
        return this.#messages.push(Buffer.from(data)) <= ACCESS_MESSAGES_MAX;
      case KIND.stdout:
      case KIND.stderr: {
        const stream = frame[0] === KIND.stdout ? "stdout" : "stderr";
        const waiting = this.#data.push({ stream, data });
        return waiting <= ACCESS_FRAMES_IN_FLIGHT && data.length <= ACCESS_FRAME_BYTES;
      }
      case KIND.end:
        this.#hasDataEnded = true;
        return true;
      case KIND.acknowledgement:
        this.#framesInFlight -= 1;
        return this.#framesInFlight >= 0;
      default:
        return false;
    }
  }

  #send(kind: number, data: Uint8Array = new Uint8Array(0)): void {
    if (this.signal.aborted) return;
    this.#connection
      .send(Buffer.concat([Uint8Array.of(kind), data]))
      .catch((cause: unknown) => this.close(lost(cause)));
  }

  async #until(isReady: () => boolean): Promise<void> {
    while (!isReady()) {
      this.signal.throwIfAborted();
      await this.#change.promise;
    }
  }

  #notify(): void {
    this.#change.resolve(undefined);
    this.#change = withResolvers();
  }
}

/** Sends a request over a new connection. Aborting `signal` closes the channel. */
export function requestOver(connection: Connection, request: object, signal: AbortSignal): Channel {
  const channel = new Channel(connection);
  const release = onAbort(signal, () => channel.close());
  onAbort(channel.signal, release);
  channel.sendMessage(request);
  return channel;
}

function lost(cause?: unknown): TaskAccessError {
  return new TaskAccessError(
    "unavailable",
    "the connection to the task's node was lost: a command may still run, and a copy may be incomplete",
    { cause },
  );
}
