import { once } from "node:events";
import { createConnection, createServer, type Socket } from "node:net";

const NO_MANAGER = "no manager of the swarm answers: all of them were stopped or killed";

/** A socket that forwards to a running manager. */
export interface ManagerProxy {
  close(): Promise<void>;
}

/**
 * Forwards each connection to the first manager that accepts it. The bytes are not changed, so
 * streams and upgraded connections (`docker exec`) also work.
 */
export async function openManagerProxy(
  socketPath: string,
  managers: () => readonly string[],
): Promise<ManagerProxy> {
  const clients = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true }, (client) => {
    clients.add(client);
    client.on("error", () => client.destroy()).on("close", () => clients.delete(client));
    void connectToFirst(managers()).then((manager) => {
      if (manager === undefined) refuse(client);
      else join(client, manager);
    });
  });
  await once(server.listen(socketPath), "listening");
  // A failed `accept` affects only that client.
  server.on("error", () => undefined);
  return {
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        for (const client of clients) client.destroy();
      }),
  };
}

async function connectToFirst(paths: readonly string[]): Promise<Socket | undefined> {
  for (const path of paths) {
    const manager = createConnection({ path, allowHalfOpen: true });
    const connected = await new Promise<boolean>((resolve) => {
      manager.once("connect", () => resolve(true)).once("error", () => resolve(false));
    });
    if (connected) return manager;
  }
  return undefined;
}

function join(client: Socket, manager: Socket): void {
  manager.on("error", () => manager.destroy());
  // Data that was already received is still sent to the other side.
  client.once("close", () => manager.destroySoon());
  manager.once("close", () => client.destroySoon());
  client.pipe(manager).pipe(client);
}

/** Responds as a manager does, so that the docker command line shows the reason. */
function refuse(client: Socket): void {
  const body = JSON.stringify({ message: NO_MANAGER });
  client
    .resume()
    .end(
      [
        "HTTP/1.1 503 Service Unavailable",
        "Content-Type: application/json",
        `Content-Length: ${Buffer.byteLength(body)}`,
        "Connection: close",
        "",
        body,
      ].join("\r\n"),
    );
}
