import type { Connection } from "@waggle/transport";
import { createMemoryNetwork } from "@waggle/transport/memory";

const SERVER = { host: "server", port: 1 };

/** A server on a memory network that accepts any number of connections. */
export interface MemoryServer {
  /** Opens a new connection to the server, for any protocol. */
  readonly dial: () => Promise<Connection>;
  /** The server's side of all connections, in the order in which they were opened. */
  readonly accepted: readonly Connection[];
  close(): Promise<void>;
}

/** Listens on a memory network and calls `onConnection` for each connection. */
export async function createMemoryServer(
  onConnection: (connection: Connection) => void = () => undefined,
): Promise<MemoryServer> {
  const network = createMemoryNetwork();
  const server = network.transport(SERVER.host);
  const client = network.transport("client");
  const accepted: Connection[] = [];
  await server.listen({
    address: SERVER,
    onConnection: (connection) => {
      accepted.push(connection);
      onConnection(connection);
    },
  });
  return {
    dial: () => client.dial(SERVER, { protocol: "test/1" }),
    accepted,
    close: async () => {
      await client.close();
      await server.close();
    },
  };
}

/** Returns both ends of one connection. */
export async function createMemoryPair(): Promise<{
  readonly near: Connection;
  readonly far: Connection;
}> {
  const server = await createMemoryServer();
  const near = await server.dial();
  const far = server.accepted[0];
  if (far === undefined) throw new TypeError("the connection was not accepted");
  return { near, far };
}

/** Returns the next frame at each call, and `undefined` at the end. */
export function frameReader(connection: Connection): () => Promise<Uint8Array | undefined> {
  const inbox = connection.frames[Symbol.asyncIterator]();
  return async () => {
    const next = await inbox.next();
    return next.done === true ? undefined : next.value;
  };
}

/** Runs all pending callbacks. */
export function settle(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
