import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import type { Caller } from "@waggle/swarm-state";
import type { EnginePorts } from "../ports.ts";

/** A request with everything that its handler needs. */
export interface Exchange {
  readonly ports: EnginePorts;
  /** The node's Engine, also if `ports` hides it from the user. Only for the lookup of an image in its registry. */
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

/** The result of a handler. `handled`: the handler has written the response itself. */
export type Reply =
  | { readonly type: "json"; readonly status: number; readonly body: unknown }
  | { readonly type: "empty"; readonly status: number }
  | { readonly type: "text"; readonly status: number; readonly text: string }
  | { readonly type: "list"; readonly items: Iterable<object> }
  | { readonly type: "redirect"; readonly location: string }
  | { readonly type: "handled" };

export type Handler = (exchange: Exchange) => Promise<Reply> | Reply;

export function json(body: unknown, status = 200): Reply {
  return { type: "json", status, body };
}

export function empty(status = 200): Reply {
  return { type: "empty", status };
}

/**
 * A list of any length. `write` is called item by item while the response is sent, so that other requests are served in
 * between.
 */
export function listOf<T>(items: readonly T[], write: (item: T) => object): Reply {
  return { type: "list", items: writeEach(items, write) };
}

function* writeEach<T>(items: readonly T[], write: (item: T) => object): Iterable<object> {
  for (const item of items) yield write(item);
}
