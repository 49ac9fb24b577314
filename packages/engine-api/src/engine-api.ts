import { once } from "node:events";
import { chmod, lstat, mkdir, rm } from "node:fs/promises";
import type { RequestListener, Server } from "node:http";
import type { Socket } from "node:net";
import { dirname } from "node:path";
import { EngineApiError } from "./errors.ts";
import { createBoundedServer, createListeners, type UpgradeListener } from "./http/server.ts";
import type { EnginePorts } from "./ports.ts";
import { createRoutes } from "./routes/routes.ts";

/** The Docker Engine API of one node. */
export interface EngineApi {
  /** Handles requests on an HTTP server of your own. */
  readonly listener: RequestListener;
  /**
   * Handles the server's event `upgrade`, which `docker attach`, `exec` and builds use. Needed only with a Docker
   * Engine.
   */
  readonly upgradeListener: UpgradeListener;
  /**
   * Serves on a Unix socket, accessible to its owner and group. Replaces an existing socket, so check first that no
   * process uses it. Never replaces other files.
   * @throws the system's error, e.g. if the path is longer than 107 bytes or is another file. EngineApiError if this API already
   * listens. In both cases nothing changed.
   */
  listen(socketPath: string): Promise<void>;
  /** Closes all connections, including log streams, and removes the socket. */
  close(): Promise<void>;
}

/** Creates the API from what the node provides. Does not listen yet. */
export function createEngineApi(ports: EnginePorts): EngineApi {
  const listeners = createListeners(ports, createRoutes());
  let server: Server | undefined;
  const connections = new Set<Socket>();
  return {
    listener: listeners.request,
    upgradeListener: listeners.upgrade,
    listen: async (socketPath) => {
      if (server !== undefined)
        throw new EngineApiError(500, "this API already listens on a socket");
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
