import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import type { Caller } from "@waggle/swarm-state";
import type { EnginePorts } from "../ports.ts";

/** The request context: a request with everything that its handler needs. */
export interface Exchange {
  readonly ports: EnginePorts;
  /**
   * The node's Engine, even if `ports` hides it from the user. Only for the lookup of an image in
   * its registry.
   */
  readonly lookupEngine?: EnginePorts["engine"];
  /** The authenticated user. `undefined` on the local socket, whose clients are administrators. */
  readonly caller: Caller | undefined;
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  /** The connection, if the client asks to upgrade it to a byte stream. */
  readonly upgrade: Duplex | undefined;
  /** Decoded parameters of the path. */
  readonly params: Readonly<Record<string, string | undefined>>;
  readonly query: URLSearchParams;
  /** The client's API version, e.g. `{ major: 1, minor: 50 }` for `v1.50`. */
  readonly version: ApiVersion;
}

export interface ApiVersion {
  readonly major: number;
  readonly minor: number;
}

/** The result of a handler. */
export type Reply =
  | JsonReply<unknown>
  | ListReply<object>
  | EmptyReply
  | HandledReply
  | { readonly type: "text"; readonly status: number; readonly text: string }
  | { readonly type: "redirect"; readonly location: string };

export interface JsonReply<T> {
  readonly type: "json";
  readonly status: number;
  readonly body: T;
}

/** A JSON array that is serialized while it is sent. */
export interface ListReply<T> {
  readonly type: "list";
  readonly items: Iterable<T>;
}

export interface EmptyReply {
  readonly type: "empty";
  readonly status: number;
}

/** Indicates that the handler has written the response itself. */
export interface HandledReply {
  readonly type: "handled";
}

export type Handler = (exchange: Exchange) => Promise<Reply> | Reply;

export function json<T>(body: T, status = 200): JsonReply<T> {
  return { type: "json", status, body };
}

export function empty(status = 200): EmptyReply {
  return { type: "empty", status };
}

/**
 * A list of any length. `write` is called item by item while the response is sent, so that other
 * requests are served in between.
 */
export function listOf<T, Json>(items: readonly T[], write: (item: T) => Json): ListReply<Json> {
  return { type: "list", items: writeEach(items, write) };
}

function* writeEach<T, Json>(items: readonly T[], write: (item: T) => Json): Iterable<Json> {
  for (const item of items) yield write(item);
}
