import { once } from "node:events";
import { chmod, lstat, mkdir, rm } from "node:fs/promises";
import type { RequestListener, Server } from "node:http";
import type { Socket } from "node:net";
import { dirname } from "node:path";
import type { Caller } from "@waggle/swarm-state";
import { EngineApiError } from "./errors.ts";
import { createHandlerFinder } from "./handlers/all-handlers.ts";
import type { EnginePorts } from "./ports.ts";
import {
  createBoundedServer,
  createListeners,
  type HttpListeners,
  type UpgradeListener,
} from "./server/server.ts";
import { createUserServer } from "./server/user-server.ts";

/** The Docker Engine API of one node. */
export interface EngineApi {
  /** Handles requests on an HTTP server of your own. */
  readonly listener: RequestListener;
  /**
   * Handles the server's event `upgrade`, which `docker attach`, `exec` and builds use. Needed only
   * with a Docker Engine.
   */
  readonly upgradeListener: UpgradeListener;
  /**
   * The listeners for requests of an authenticated user. They refuse what the user's role does not
   * allow, with status 403.
   */
  listenersFor(caller: Caller): HttpListeners;
  /**
   * Serves HTTP on an authenticated connection, such as a TLS socket, with the same limits as on
   * the Unix socket. `callerOf` is called for each request. To refuse a request, it throws an
   * `EngineApiError`.
   */
  serveConnection(connection: Socket, callerOf: () => Caller | Promise<Caller>): void;
  /**
   * Serves on a Unix socket, accessible to its owner and group. Replaces an existing socket, so
   * check first that no process uses it. Never replaces other files.
   * @throws the system's error, e.g. if the path is longer than 107 bytes or is another file.
   *   EngineApiError if this API already listens. In both cases nothing changed.
   */
  listen(socketPath: string): Promise<void>;
  /** Closes all connections, including log streams, and removes the socket. */
  close(): Promise<void>;
}

/** Creates the API from what the node provides. Does not listen yet. */
export function createEngineApi(ports: EnginePorts): EngineApi {
  const listenersOf = createListeners(ports, createHandlerFinder());
  const listeners = listenersOf(() => undefined);
  const users = createUserServer(listenersOf);
  let server: Server | undefined;
  const connections = new Set<Socket>();
  return {
    listener: listeners.request,
    upgradeListener: listeners.upgrade,
    listenersFor: (caller) => listenersOf(() => caller),
    serveConnection: users.serve,
    listen: async (socketPath) => {
      if (server !== undefined) {
        throw new EngineApiError(500, "this API already listens on a socket");
      }
      const bound = createBoundedServer(listeners);
      bound.on("connection", (connection) => {
        connections.add(connection);
        connection.once("close", () => connections.delete(connection));
      });
      server = bound;
      try {
        await mkdir(dirname(socketPath), { recursive: true });
        await removeOldSocket(socketPath);
        await once(bound.listen(socketPath), "listening");
        // A failed `accept`, e.g. without free file descriptors, affects only that client.
        bound.on("error", () => undefined);
        await chmod(socketPath, 0o660);
      } catch (error) {
        server = undefined;
        bound.close();
        throw error;
      }
    },
    close: async () => {
      users.close();
      const closing = server;
      server = undefined;
      if (closing === undefined) return;
      await new Promise<void>((resolve) => {
        closing.close(() => resolve());
        // After an upgrade the server no longer knows the connection.
        for (const connection of connections) connection.destroy();
      });
    },
  };
}

async function removeOldSocket(path: string): Promise<void> {
  const found = await lstat(path).catch(() => undefined);
  if (found?.isSocket() === true) await rm(path, { force: true });
}
