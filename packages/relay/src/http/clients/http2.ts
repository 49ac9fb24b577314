import {
  constants,
  createServer,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from "node:http2";
import { BUFFER_BYTES_MAX, HEAD_BYTES_MAX, STREAMS_MAX } from "../../limits.ts";
import { type Fields, toHttp2 } from "../fields.ts";
import type { Client } from "./client.ts";
import { Exchange, type ResponseHead } from "./exchange.ts";
import type { RawRequest } from "./request.ts";

/** HTTP/2 adds this to the size of each field. */
const FIELD_OVERHEAD_BYTES = 32;

/**
 * Browsers send each cookie as a field. Beyond this size Node resets the stream, and the client
 * does not see status 431.
 */
const FIELD_LIST_BYTES_MAX = 2 * HEAD_BYTES_MAX;

/** Options of both kinds of HTTP/2 connections: with clients and with targets. */
export const HTTP2_OPTIONS: {
  readonly maxHeaderListPairs: number;
  readonly maxSessionMemory: number;
  readonly settings: Readonly<Record<string, number | boolean>>;
} = {
  maxHeaderListPairs: FIELD_LIST_BYTES_MAX / FIELD_OVERHEAD_BYTES,
  // In megabytes. Each stream can have a full buffer in both directions.
  maxSessionMemory: Math.ceil((2 * STREAMS_MAX * BUFFER_BYTES_MAX) / 1e6),
  settings: {
    enablePush: false,
    initialWindowSize: BUFFER_BYTES_MAX,
    maxConcurrentStreams: STREAMS_MAX,
    maxHeaderListSize: FIELD_LIST_BYTES_MAX,
  },
};

/** Bytes that can be in flight on all streams of a connection together. */
export const HTTP2_WINDOW_BYTES: number = 4 * BUFFER_BYTES_MAX;

/** Returns a function that reads HTTP/2 from a client, and passes on its requests. */
export function createHttp2(
  handle: (exchange: Exchange, request: RawRequest) => void,
): (client: Client) => void {
  const server = createServer(HTTP2_OPTIONS);
  return (client) => {
    const take = (
      stream: ServerHttp2Stream,
      { ":method": method = "", ":path": target = "" }: IncomingHttpHeaders,
      _flags: number,
      rawHeaders: string[],
    ): void => {
      stream.on("error", () => undefined);
      if (stream.closed || stream.destroyed || client.socket.destroyed) client.countCancel();
      else {
        const request = {
          method,
          target,
          rawHeaders,
          version: "2",
          isOpen: !stream.endAfterHeaders,
        };
        handle(new Http2Exchange(client, stream), request);
      }
    };
    // The session is created during the event `connection`.
    server.once("session", (session) => {
      client.goAway = () => session.close();
      session.on("stream", take).setLocalWindowSize(HTTP2_WINDOW_BYTES);
    });
    server.emit("connection", client.socket);
  };
}

class Http2Exchange extends Exchange {
  override readonly body: ServerHttp2Stream;
  override readonly windowBytes = BUFFER_BYTES_MAX;
  #trailers: Fields = [];

  constructor(client: Client, stream: ServerHttp2Stream) {
    super(client);
    this.body = stream;
    stream.on("drain", () => this.drained());
    stream.on("aborted", () => {
      client.countCancel();
      this.close();
      // Unread data would keep the stream in memory.
      stream.resume();
    });
    stream.on("close", () => this.close());
  }

  override get isComplete(): boolean {
    const { endAfterHeaders, readableEnded, aborted } = this.body;
    return endAfterHeaders || (readableEnded && !aborted);
  }

  protected override get isSent(): boolean {
    return this.body.writableFinished;
  }

  override sendInterim(status: number, fields: Fields): void {
    if (this.#isOpen) this.body.additionalHeaders({ ...toHttp2(fields), ":status": status });
  }

  override flush(): void {
    // Node sends each head immediately.
  }

  override abort(): void {
    const isAnswered = this.state === "answered" && this.isSent;
    this.body.removeAllListeners("aborted");
    this.close();
    // Without an error, this only tells the client to stop sending.
    if (isAnswered) this.body.close(constants.NGHTTP2_NO_ERROR);
    else this.body.destroy(new Error("aborted"));
  }

  get #isOpen(): boolean {
    return !this.body.closed && !this.body.destroyed;
  }

  protected override sendHead({ status, fields, length, rest }: ResponseHead): void {
    if (!this.#isOpen) return;
    const headers = toHttp2(fields);
    // Node refuses a higher status, which clients must take for a server's error anyway.
    headers[":status"] = String(status > 599 ? 500 : status);
    if (length !== undefined) headers["content-length"] = String(length);
    const waitForTrailers = rest === "body and trailers";
    this.body.respond(headers, { endStream: rest === "nothing", waitForTrailers });
    if (waitForTrailers) this.body.once("wantTrailers", () => this.#sendTrailers());
  }

  protected override sendBody(chunk: Buffer): boolean {
    // Node ends the response to HEAD, and one with status 205, with its head.
    return !this.body.writable || this.body.write(chunk);
  }

  protected override sendEnd(trailers: Fields = []): void {
    this.#trailers = trailers;
    if (this.body.writable) this.body.end();
  }

  #sendTrailers(): void {
    try {
      this.body.sendTrailers(toHttp2(this.#trailers));
    } catch {
      this.body.destroy(new Error("invalid trailers"));
    }
  }
}
