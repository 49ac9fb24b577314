import { type Duplex, Writable } from "node:stream";
import type { Connection } from "../connection.ts";
import { requestTo } from "../endpoints/endpoint.ts";
import { endpoints } from "../endpoints/table.ts";
import { isClientError } from "../errors.ts";
import { type Output, readFrames } from "../frames.ts";
import { retryDuringOutage } from "../outage.ts";
import { INPUT_FRAME_BYTES_MAX, REQUEST_TIMEOUT_MS, SILENCE_MS_MAX } from "./limits.ts";
import { ONE_OFF_RETRY_POLICY } from "./retry-policy.ts";

const INPUT = 0;
const RESIZE = 4;

/**
 * The streams of a one-off command. After a lost connection they continue at the same byte, through
 * any manager.
 */
export class TaskStreams {
  readonly stdin: Writable = new Writable({
    write: (data: Buffer, _encoding, done) => void this.#sendInput(data).then(() => done()),
    final: (done) => {
      this.#hasInputEnded = true;
      this.#socket?.write(frame(INPUT));
      done();
    },
  });
  readonly #http: Connection;
  readonly #taskId: string;
  readonly #signal: AbortSignal;
  #socket: Duplex | undefined;
  /** Continues the input that waits for a connection. */
  #onConnected = (): void => undefined;
  #position: { input: number; output: number } | undefined;
  #hasInputEnded = false;
  #size: Buffer | undefined;

  constructor(http: Connection, taskId: string, signal: AbortSignal) {
    this.#http = http;
    this.#taskId = taskId;
    this.#signal = signal;
  }

  /** Whether the command has received only part of its input. */
  get isInputCut(): boolean {
    return !this.#hasInputEnded && (this.#position?.input ?? 0) > 0;
  }

  /** The first connection lets the task start. Resolves to the output. */
  async open(): Promise<AsyncGenerator<Output>> {
    return this.#read(await this.#connect());
  }

  resize(rows: number, columns: number): void {
    this.#size = Buffer.from([rows >> 8, rows, columns >> 8, columns]);
    this.#socket?.write(frame(RESIZE, this.#size));
  }

  async #connect(): Promise<AsyncIterable<Buffer>> {
    const waiting = { clock: this.#http.clock, signal: this.#signal };
    const { response, chunks } = await retryDuringOutage(ONE_OFF_RETRY_POLICY, waiting, () =>
      this.#http.open(
        ...requestTo(endpoints.attachToTask, {
          params: { id: this.#taskId },
          signal: this.#signal,
          timeoutMs: REQUEST_TIMEOUT_MS,
          headers: { connection: "Upgrade", upgrade: "tcp" },
          query: this.#position,
        }),
      ),
    );
    this.#position ??= { input: 0, output: 0 };
    this.#socket = response.socket;
    if (this.#size !== undefined) this.#socket.write(frame(RESIZE, this.#size));
    if (this.#hasInputEnded) this.#socket.write(frame(INPUT));
    this.#onConnected();
    return chunks;
  }

  async *#read(first: AsyncIterable<Buffer>): AsyncGenerator<Output> {
    let chunks = first;
    while (!(yield* this.#readConnection(chunks))) chunks = await this.#connect();
  }

  /** Returns whether the output is complete. */
  async *#readConnection(chunks: AsyncIterable<Buffer>): AsyncGenerator<Output, boolean> {
    const socket = this.#socket;
    const watch = () => this.#http.clock.setTimer(SILENCE_MS_MAX, () => socket?.destroy());
    let cancel = watch();
    try {
      for await (const part of readFrames(chunks)) {
        cancel();
        if (part.data.length === 0 && part.stream === "stderr") return true;
        if (this.#position !== undefined) this.#position.output += part.data.length;
        if (part.data.length > 0) yield part;
        cancel = watch();
      }
    } catch (error) {
      this.#signal.throwIfAborted();
      if (!isClientError(error) || error.code !== "interrupted") throw error;
    } finally {
      cancel();
      this.#socket = undefined;
    }
    return false;
  }

  async #sendInput(data: Buffer): Promise<void> {
    for (let at = 0; at < data.length; at += INPUT_FRAME_BYTES_MAX) {
      while (this.#socket?.writable !== true) {
        await new Promise<void>((resolve) => (this.#onConnected = resolve));
      }
      const part = data.subarray(at, at + INPUT_FRAME_BYTES_MAX);
      const socket = this.#socket;
      if (this.#position !== undefined) this.#position.input += part.length;
      await new Promise((resolve) => socket.write(frame(INPUT, part), resolve));
    }
  }
}

function frame(kind: number, data: Buffer = Buffer.alloc(0)): Buffer {
  const header = Buffer.alloc(8);
  header.writeUInt8(kind, 0);
  header.writeUInt32BE(data.length, 4);
  return Buffer.concat([header, data]);
}
