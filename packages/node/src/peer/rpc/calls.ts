import { type CallTable, type Client, createClient, type Server } from "@waggle/swarm-state/calls";
import type { Clock } from "../../base/clock.ts";
import { NodeError } from "../../base/errors.ts";
import { type RpcCallOptions, RpcClient, type RpcConnection } from "./client.ts";

/** A typed client for a table of calls. An invalid answer is a NodeError `protocol`. */
export function clientOf<T extends CallTable<T>>(table: T, send: Server): Client<T> {
  return createClient(table, send, (...details) => new NodeError("protocol", ...details));
}

/** Sends each call over a new connection. Errors of `dial` are not wrapped. */
export function overNewConnection(
  dial: () => Promise<RpcConnection>,
  clock: Clock,
  options: RpcCallOptions,
): Server {
  return async (method, params) => {
    const connection = await dial();
    const client = new RpcClient(() => Promise.resolve(connection), clock);
    return client.call(method, params, options).finally(() => client.close());
  };
}
