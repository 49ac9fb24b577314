import type { Server } from "node:http";
import type { Socket } from "node:net";
import type { Caller } from "@waggle/swarm-state";
import { EngineApiError } from "../errors.ts";
import { type CallerResolver, createBoundedServer, type HttpListeners } from "./server.ts";

type CallerOfConnection = () => Caller | Promise<Caller>;

/** Serves connections that another server has accepted and authenticated. */
export interface UserServer {
  readonly serve: (connection: Socket, callerOf: CallerOfConnection) => void;
  /** Closes all connections. */
  readonly close: () => void;
}

/**
 * Creates the server for users. It has its own connection limit, so users cannot starve the local
 * socket.
 */
export function createUserServer(
  listenersOf: (callerOf: CallerResolver) => HttpListeners,
): UserServer {
  const callers = new Map<Socket, CallerOfConnection>();
  const listeners = listenersOf(({ socket }) => {
    const callerOf = callers.get(socket);
    if (callerOf === undefined) throw new EngineApiError(401, "the connection is closed");
    return callerOf();
  });
  let server: Server | undefined;
  return {
    serve: (connection, callerOf) => {
      if (connection.destroyed) return;
      if (server === undefined) {
        server = createBoundedServer(listeners);
        // Node starts to check the time limit of headers at this event.
        server.emit("listening");
      }
      callers.set(connection, callerOf);
      connection.once("close", () => callers.delete(connection));
      server.emit("connection", connection);
    },
    close: () => {
      server?.close();
      server = undefined;
      for (const connection of callers.keys()) connection.destroy();
    },
  };
}
