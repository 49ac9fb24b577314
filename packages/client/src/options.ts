import type { Duplex } from "node:stream";
import type { Clock } from "./clock.ts";

/** How a client reaches its node: by a Unix socket, or by a function that opens a connection. */
export type ClientOptions = (
  | { readonly socketPath: string }
  | {
      readonly connect: () => Duplex | Promise<Duplex>;
      /**
       * Reuses connections. An idle connection is `unref`ed, if it supports that. Default: false.
       */
      readonly keepAlive?: boolean | undefined;
    }
) & {
  /** The timeout of each request. Default: 60,000. */
  readonly timeoutMs?: number | undefined;
  /** Default: the system's clock. */
  readonly clock?: Clock | undefined;
};

/** The options of every call. */
export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
  /** The timeout of each request; for a stream, until it begins. Default: that of the client. */
  readonly timeoutMs?: number | undefined;
}

/** Docker's filters, such as `{ service: "web", "desired-state": ["ready", "running"] }`. */
export type Filters = Readonly<Record<string, string | readonly string[]>>;

/** The options of lists. */
export interface ListOptions extends CallOptions {
  readonly filters?: Filters | undefined;
}

/** Options for a request to any API endpoint. */
export interface RequestOptions extends CallOptions {
  /** Parameters that are `undefined` are not sent. */
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>> | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** Sent as JSON. */
  readonly body?: unknown;
  /** Sent as it is, instead of `body`. */
  readonly content?: AsyncIterable<Uint8Array> | undefined;
  /**
   * For a request with the header `Upgrade`: sent after the other side has upgraded the connection.
   */
  readonly input?: AsyncIterable<Uint8Array> | undefined;
}

/** A method of HTTP. */
export type Method = "GET" | "POST" | "PUT" | "DELETE";
